package io.quorate.client.transport;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.api.Internal;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Event loops for connections. Each connection is bound to one of them. A process that is both server and client uses
 * the same loops for both: a request that arrives and is forwarded on one loop wakes no other thread. Owned by their
 * creator and closed after all their users. The threads are daemons and must never be blocked.
 *
 * @hidden
 */
@Internal
public final class IoThreads implements AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;

  private final boolean epoll = Epoll.isAvailable();
  private final EventLoopGroup group;

  /**
   * Starts the event loops.
   *
   * @param name prefix of the thread names
   */
  @SuppressWarnings("deprecation") // The replacements exist only from gRPC 1.83 on.
  public IoThreads(int count, String name) {
    ThreadFactory threads = new DefaultThreadFactory(name, /* daemon= */ true);
    this.group = epoll
        ? new io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup(count, threads)
        : new io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup(count, threads);
  }

  /**
   * Creates the event loops for the ports of a server process: one for every two processors, since other threads
   * process the requests.
   */
  public static IoThreads ofPorts(String name) {
    return new IoThreads((Runtime.getRuntime().availableProcessors() + 1) / 2, name);
  }

  /** Configures a server to use these loops for new connections and their requests. */
  public NettyServerBuilder serve(NettyServerBuilder builder) {
    return builder
        .bossEventLoopGroup(group)
        .workerEventLoopGroup(group)
        .channelType(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
  }

  /**
   * Configures a channel to use one of the loops.
   *
   * @param first creates the first handler of each connection; null: none
   */
  NettyChannelBuilder connect(
      NettyChannelBuilder builder, EventLoop loop, @Nullable Supplier<ChannelHandler> first) {
    builder.eventLoopGroup(loop);
    if (first == null) {
      return builder.channelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }
    return builder.channelFactory(() -> {
      Channel connection = epoll ? new EpollSocketChannel() : new NioSocketChannel();
      connection.pipeline().addFirst(first.get());
      return connection;
    });
  }

  /** Returns the loop for the next connection. */
  public EventLoop next() {
    return group.next();
  }

  /** Ends the event loops and waits for their threads. */
  @Override
  public void close() {
    group
        .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
