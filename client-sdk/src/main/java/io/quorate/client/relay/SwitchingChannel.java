package io.quorate.client.relay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A channel that follows the path to its address. A change of the path ends the open calls with
 * {@code UNAVAILABLE}, as a reset of their connection would. Owned by the caller that opened it.
 * Thread-safe.
 */
final class SwitchingChannel extends ManagedChannel {
  /** A connection that takes longer starts the search for a relay. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(1);

  private final PathSelector paths;
  private final String address;
  private final Dialer dialer;
  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile ManagedChannel current;

  @GuardedBy("this")
  private Optional<String> relay = Optional.empty();

  /** Whether the owner has given up a connection attempt. */
  private volatile boolean abandoned;

  SwitchingChannel(PathSelector paths, String address, Dialer dialer) {
    this.paths = paths;
    this.address = address;
    this.dialer = dialer;
    this.current = dialer.open(Optional.empty());
  }

  String address() {
    return address;
  }

  /** Changes to the path that the selector has now. */
  void follow() {
    ManagedChannel old;
    synchronized (this) {
      Optional<String> wanted = paths.relayTo(address);
      if (wanted.equals(relay) || current.isShutdown()) {
        return;
      }
      old = current;
      relay = wanted;
      current = dialer.open(wanted);
    }
    old.shutdownNow();
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    ManagedChannel channel = current;
    if (channel.getState(false) != ConnectivityState.READY && checking.compareAndSet(false, true)) {
      paths.later(CONNECT_TIME, this::checkConnection);
    }
    return channel.newCall(method, options);
  }

  private void checkConnection() {
    checking.set(false);
    if (abandoned || isConnecting()) {
      paths.suspect(address);
    }
  }

  private boolean isConnecting() {
    ConnectivityState state = current.getState(false);
    return state == ConnectivityState.CONNECTING || state == ConnectivityState.TRANSIENT_FAILURE;
  }

  @Override
  public String authority() {
    return current.authority();
  }

  @Override
  public void resetConnectBackoff() {
    current.resetConnectBackoff();
  }

  @Override
  public void enterIdle() {
    current.enterIdle();
  }

  void onMisdirected(Probe.Check expected) {
    paths.onMisdirected(address, expected);
  }

  @Override
  public synchronized ManagedChannel shutdown() {
    if (isConnecting()) {
      abandoned = true;
    }
    paths.forget(this);
    current.shutdown();
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    shutdown();
    current.shutdownNow();
    return this;
  }

  @Override
  public boolean isShutdown() {
    return current.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return current.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return current.awaitTermination(timeout, unit);
  }
}
