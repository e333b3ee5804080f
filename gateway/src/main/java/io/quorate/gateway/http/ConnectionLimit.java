package io.quorate.gateway.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.UnixOperatingSystemMXBean;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.quorate.client.transport.ChannelFutures;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the connections of a client port, in all and for each client address. Thread-safe. */
final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Estimated heap of an idle gRPC connection. */
  private static final int CONNECTION_BYTES = 10 << 10;

  /** All client ports share the descriptors, also those of namespaces. */
  static final ConnectionLimit OF_PROCESS = ofProcess();

  private final long total;
  private final long perAddress;
  private final @Nullable ConnectionLimit whole;

  @GuardedBy("this")
  private final Map<String, Integer> open = new HashMap<>();

  @GuardedBy("this")
  private long count;

  @GuardedBy("this")
  private long loggedAt = System.nanoTime() - LOG_EVERY_NANOS;

  /** Allows one address three quarters of the total. */
  ConnectionLimit(long total) {
    this(total, null);
  }

  private ConnectionLimit(long total, @Nullable ConnectionLimit whole) {
    this.whole = whole;
    this.total = total;
    this.perAddress = total - total / 4;
  }

  /** Returns a limit that takes up to half of this one. */
  ConnectionLimit share() {
    return new ConnectionLimit(total / 2, this);
  }

  /**
   * Allows a third of the file descriptors. Table files take up to half, and logs and peers need
   * the rest. Allows half of the heap.
   */
  private static ConnectionLimit ofProcess() {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    long byHeap = Runtime.getRuntime().maxMemory() / 2 / CONNECTION_BYTES;
    return new ConnectionLimit(descriptors > 0 ? Math.min(byHeap, descriptors / 3) : byHeap);
  }

  /** Counts the connection until it is closed. Returns false if the caller must close it now. */
  boolean admit(Channel connection) {
    String address = connection.remoteAddress() instanceof InetSocketAddress remote
        ? remote.getHostString()
        : "";
    if (!tryOpen(address)) {
      return false;
    }
    ChannelFutures.ignore(connection.closeFuture().addListener(done -> closed(address)));
    return true;
  }

  synchronized boolean tryOpen(String address) {
    int ofAddress = open.getOrDefault(address, 0);
    if (count < total && ofAddress < perAddress) {
      if (whole != null && !whole.tryOpen(address)) {
        return false;
      }
      open.put(address, ofAddress + 1);
      count++;
      return true;
    }
    long now = System.nanoTime();
    if (now - loggedAt >= LOG_EVERY_NANOS) {
      loggedAt = now;
      LOG.warn(
          "connection refused, close unused connections or raise ulimit -n and --memory: address={} open={}/{} all={}/{}",
          address,
          ofAddress,
          perAddress,
          count,
          total);
    }
    return false;
  }

  synchronized void closed(String address) {
    open.computeIfPresent(
        address, (same, connections) -> connections == 1 ? null : connections - 1);
    count--;
    if (whole != null) {
      whole.closed(address);
    }
  }
}
