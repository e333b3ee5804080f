package io.quorate.client.transport;

import io.quorate.api.Api;
import io.quorate.model.KeepAlive;
import java.time.Duration;
import java.util.Optional;

/**
 * Limits and security of all channels of one factory.
 *
 * @param ioThreads number of event loops, 1 to 64; each connection is bound to one of them
 * @param maxMessageBytes maximum size of a received message
 * @param keepAlive silence after which a connection is probed; zero: never; other values are
 *     limited to 1 s to 10 min
 * @param keepAliveTimeout further silence after which a connection is closed, and the timeout of a
 *     new connection; limited to 500 ms to 10 min
 * @param tls absent: no TLS
 * @param shared event loops to use; absent: the factory creates {@code ioThreads} of its own
 * @param own port that this process itself serves, for in-process connections; absent: none
 */
@Api
public record TransportConfig(
    int ioThreads,
    int maxMessageBytes,
    Duration keepAlive,
    Duration keepAliveTimeout,
    Optional<TlsConfig> tls,
    Optional<IoThreads> shared,
    Optional<InProcessEndpoint> own) {
  private static final int IO_THREADS_MAX = 64;
  private static final int MESSAGE_BYTES_DEFAULT = 64 << 20;

  public TransportConfig {
    if (ioThreads < 1 || ioThreads > IO_THREADS_MAX) {
      throw new IllegalArgumentException("ioThreads must be 1 to 64, not " + ioThreads);
    }
    if (maxMessageBytes < 1 << 20) {
      throw new IllegalArgumentException("maxMessageBytes must be 1 MiB or more");
    }
    if (!keepAlive.isZero()) {
      KeepAlive nearest = KeepAlive.within(keepAlive, keepAliveTimeout);
      keepAlive = nearest.interval();
      keepAliveTimeout = nearest.timeout();
    }
  }

  /**
   * Returns the defaults: no TLS, one event loop per four processors, up to four, and silent
   * connections closed after 6 s.
   */
  public static TransportConfig defaults() {
    int loops = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 4));
    return new TransportConfig(
        loops,
        MESSAGE_BYTES_DEFAULT,
        KeepAlive.defaults().interval(),
        KeepAlive.defaults().timeout(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Returns the same limits for a server in this process. If the client does not probe connections,
   * returns the defaults.
   */
  public KeepAlive keepAliveOfServer() {
    return keepAlive.isZero() ? KeepAlive.defaults() : new KeepAlive(keepAlive, keepAliveTimeout);
  }

  public TransportConfig withIoThreads(int threads) {
    return new TransportConfig(
        threads, maxMessageBytes, keepAlive, keepAliveTimeout, tls, shared, own);
  }

  public TransportConfig withMaxMessageBytes(int bytes) {
    return new TransportConfig(ioThreads, bytes, keepAlive, keepAliveTimeout, tls, shared, own);
  }

  public TransportConfig withKeepAlive(Duration silence) {
    return new TransportConfig(
        ioThreads, maxMessageBytes, silence, keepAliveTimeout, tls, shared, own);
  }

  public TransportConfig withKeepAlive(KeepAlive limits) {
    return new TransportConfig(
        ioThreads, maxMessageBytes, limits.interval(), limits.timeout(), tls, shared, own);
  }

  public TransportConfig withTls(TlsConfig config) {
    return new TransportConfig(
        ioThreads, maxMessageBytes, keepAlive, keepAliveTimeout, Optional.of(config), shared, own);
  }

  public TransportConfig withShared(IoThreads threads) {
    return new TransportConfig(
        ioThreads, maxMessageBytes, keepAlive, keepAliveTimeout, tls, Optional.of(threads), own);
  }

  public TransportConfig withOwn(InProcessEndpoint port) {
    return new TransportConfig(
        ioThreads, maxMessageBytes, keepAlive, keepAliveTimeout, tls, shared, Optional.of(port));
  }
}
