package io.quorate.server;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.CallBackRequest;
import io.quorate.proto.CallBackResponse;
import io.quorate.proto.ServerDiscoveryGrpc;
import io.quorate.store.listen.ListenAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other servers to call this one after its start, until one of them reaches it. Its own calls
 * succeed even if it listens at the wrong address. Has its own thread. Thread-safe.
 */
final class ReachabilityLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReachabilityLoop.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final String UNCHECKED = "the other servers have not called this one yet";

  private final CallBackRequest request;
  private final List<ListenAddress> listening;
  private final Supplier<Collection<String>> others;
  private final Function<String, ManagedChannel> channels;
  private final TaskScheduler thread = new TaskScheduler("server-address");
  private volatile String problem = UNCHECKED;

  /** @param others returns the peer addresses of some other servers */
  ReachabilityLoop(
      CallBackRequest request,
      List<ListenAddress> listening,
      Supplier<Collection<String>> others,
      Function<String, ManagedChannel> channels) {
    this.request = request;
    this.listening = listening;
    this.others = others;
    this.channels = channels;
  }

  /** Must follow the registration of the server, since the others call its recorded address. */
  void start() {
    thread.execute(this::round);
  }

  /** Returns why the server is not ready; empty if it was reached, or no server could try it. */
  String problem() {
    return problem;
  }

  /** Returns whether other servers have tried, and none has reached this one. */
  boolean isUnreachable() {
    String now = problem;
    return !now.isEmpty() && !now.equals(UNCHECKED);
  }

  private void round() {
    List<ManagedChannel> open = new ArrayList<>();
    try {
      BlockingQueue<CallBackResponse> responses = new LinkedBlockingQueue<>();
      for (String other : others.get()) {
        ManagedChannel channel = channels.apply(other);
        open.add(channel);
        send(channel, responses);
      }
      judge(await(responses, open.size()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      open.forEach(ManagedChannel::shutdownNow);
      if (!problem.isEmpty()) {
        thread.after(PAUSE, this::round);
      }
    }
  }

  /** A server that fails or has an older version counts as one that has made no call. */
  private void send(ManagedChannel channel, BlockingQueue<CallBackResponse> responses) {
    ServerDiscoveryGrpc.newStub(channel)
        .withDeadlineAfter(DiscoveryService.CALL_BACK_SECONDS + 1, TimeUnit.SECONDS)
        .callBack(request, new StreamObserver<>() {
          @Override
          public void onNext(CallBackResponse response) {
            responses.add(response);
          }

          @Override
          public void onError(Throwable failure) {
            responses.add(CallBackResponse.getDefaultInstance());
          }

          @Override
          public void onCompleted() {
            // The response arrived before.
          }
        });
  }

  /** Returns the first success, or else a failure if there is one. Each call has a deadline. */
  private static CallBackResponse await(BlockingQueue<CallBackResponse> responses, int calls)
      throws InterruptedException {
    CallBackResponse best = CallBackResponse.getDefaultInstance();
    for (int call = 0; call < calls && !best.getReached(); call++) {
      CallBackResponse next = responses.take();
      best = next.equals(CallBackResponse.getDefaultInstance()) ? best : next;
    }
    return best;
  }

  private void judge(CallBackResponse response) {
    boolean known = isUnreachable();
    if (!response.getFailure().isEmpty()) {
      problem = "no other server reaches this one at " + request.getPeerAddress() + " ("
          + response.getFailure() + "): " + advice();
      if (!known) {
        LOG.warn("server is not ready: cause={}", problem);
      }
    } else if (response.getReached() || !known) {
      problem = "";
    }
  }

  private String advice() {
    return listening.stream().allMatch(each -> isLoopback(each.address().host()))
        ? "it listens only on a loopback address. Set --listen-peer-urls and --listen-client-urls to 0.0.0.0, and advertise the machine's name"
        : "check --initial-advertise-peer-urls and the firewall";
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  @Override
  public void close() {
    thread.interrupt(STOP_TIMEOUT);
  }
}
