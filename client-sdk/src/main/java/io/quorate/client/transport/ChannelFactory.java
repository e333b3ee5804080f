package io.quorate.client.transport;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.Internal;
import io.quorate.model.HostNames;
import io.quorate.model.PlacementTraffic;
import io.quorate.namespace.Selection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens channels on a small number of event loops, which are its own or shared. Owned by a process or a client. {@link
 * #close} ends its own loops.
 *
 * @hidden
 */
@Internal
public final class ChannelFactory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelFactory.class);
  private static final int FLOW_CONTROL_BYTES = 8 << 20;
  private static final long CLOSE_SECONDS_MAX = 5;

  private final TransportConfig config;
  private final ChannelCredentials credentials;
  private final IoThreads threads;
  private final Metadata headers = new Metadata();
  private volatile @Nullable CallTokens tokens;
  private final boolean peer;
  private final Set<ManagedChannel> opened = ConcurrentHashMap.newKeySet();
  private final LongAdder silent = new LongAdder();

  /**
   * Starts the event loops.
   *
   * @param threadName prefix of the thread names
   * @throws IllegalArgumentException if a file of the TLS configuration cannot be read
   */
  public ChannelFactory(TransportConfig config, String threadName) {
    this(config, threadName, /* peer= */ false);
  }

  private ChannelFactory(TransportConfig config, String threadName, boolean peer) {
    this.peer = peer;
    this.config = config;
    this.credentials = TlsConfig.credentials(config.tls());
    this.threads = config.shared().orElseGet(() -> new IoThreads(config.ioThreads(), threadName));
  }

  /** Creates the factory of a store or a PD member, which reach a server's PD at its peer port. */
  public static ChannelFactory ofPeer(TransportConfig config, String threadName) {
    return new ChannelFactory(config, threadName, /* peer= */ true);
  }

  /** Returns whether {@link #ofPeer} has created this factory. */
  public boolean isPeer() {
    return peer;
  }

  /** Creates a factory whose calls select a namespace. It uses the loops and the tokens of a parent, which must outlive it. */
  public ChannelFactory(ChannelFactory parent, int namespace, boolean cleaner) {
    this.config = parent.config.withShared(parent.threads);
    this.credentials = parent.credentials;
    this.threads = parent.threads;
    this.tokens = parent.tokens;
    this.peer = parent.peer;
    headers.put(Selection.HEADER, Integer.toString(namespace));
    if (cleaner) {
      headers.put(Selection.CLEANER, "true");
    }
  }

  /** Sets the tokens for all later calls. Called once, before the first call that needs a token. */
  public void authenticate(CallTokens by) {
    tokens = by;
  }

  /** Opens a channel on any of the loops. It connects on first use, and never retries calls itself. */
  public LoopChannel open(Endpoint endpoint) {
    return open(endpoint, threads.next());
  }

  /**
   * Opens a channel on the given loop.
   *
   * @param loop a result of {@link #loop}
   */
  public LoopChannel open(Endpoint endpoint, ScheduledExecutorService loop) {
    return open(endpoint, loop, FLOW_CONTROL_BYTES, List.of());
  }

  private LoopChannel open(
      Endpoint endpoint,
      ScheduledExecutorService loop,
      int windowBytes,
      List<ClientInterceptor> interceptors) {
    if (!(loop instanceof EventLoop eventLoop)) {
      throw new IllegalArgumentException("event loop does not belong to this factory: " + loop);
    }
    ManagedChannelBuilder<?> builder = config
        .own()
        .filter(own -> own.endpoint().equals(endpoint))
        .<ManagedChannelBuilder<?>>map(own -> own.channels().get().executor(eventLoop))
        .orElseGet(() -> overNetwork(endpoint, eventLoop).flowControlWindow(windowBytes));
    ManagedChannel channel = builder
        .intercept(
            new TokenCalls(() -> tokens, eventLoop),
            MetadataUtils.newAttachHeadersInterceptor(headers))
        .intercept(interceptors)
        .disableRetry()
        .maxInboundMessageSize(config.maxMessageBytes())
        .build();
    opened.removeIf(ManagedChannel::isTerminated);
    opened.add(channel);
    return new LoopChannel(channel, eventLoop);
  }

  /** Opens a channel to a placement driver on the given loop. */
  public LoopChannel openToPlacement(Endpoint endpoint, ScheduledExecutorService loop) {
    return open(
        endpoint,
        loop,
        PlacementTraffic.WINDOW_BYTES,
        peer ? List.of(PlacementTraffic.fromPeer()) : List.of());
  }

  private NettyChannelBuilder overNetwork(Endpoint endpoint, EventLoop loop) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(HostNames.target(endpoint.toString()), credentials);
    if (config.keepAlive().isZero()) {
      return threads.connect(builder, loop, null).directExecutor();
    }
    SilenceRule rule = SilenceRule.of(config.keepAlive(), config.keepAliveTimeout());
    return threads
        .connect(builder, loop, () -> new SilenceHandler(rule, endpoint, silent::increment))
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
            config.keepAliveTimeout().toMillis())
        .directExecutor();
  }

  /** Returns the number of connections that were closed because the other side did not respond. */
  public long silentConnections() {
    return silent.sum();
  }

  /** Describes the failure of a call on one of these channels in one line, with a hint if the cause is known. */
  public String explain(Status status) {
    return ConnectionHints.explain(status, config.tls().isPresent());
  }

  /** Returns one of the loops, for work that is confined to it. Tasks must never block it. */
  public ScheduledExecutorService loop() {
    return threads.next();
  }

  /** Closes all channels, then ends the loops and waits for their threads. */
  @Override
  public void close() {
    opened.forEach(ManagedChannel::shutdownNow);
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX);
    try {
      // A channel that is still connecting needs its loop to close properly.
      for (ManagedChannel channel : opened) {
        if (!channel.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          LOG.warn(
              "channel is still closing: address={} elapsed_s={}",
              channel.authority(),
              CLOSE_SECONDS_MAX);
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    if (config.shared().isEmpty()) {
      threads.close();
    }
  }
}
