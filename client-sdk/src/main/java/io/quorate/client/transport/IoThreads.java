package io.quorate.client.transport;

import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ProxyDetector;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.api.Internal;
import io.quorate.model.KeepAlive;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Event loops for connections. Each connection is bound to one of them. A process that is both
 * server and client uses the same loops for both: a request that arrives and is forwarded on one
 * loop wakes no other thread. Owned by their creator and closed after all their users. The threads
 * are daemons and must never be blocked.
 *
 * @hidden
 */
@Internal
public final class IoThreads implements AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;

  private final boolean epoll = Epoll.isAvailable();
  private final EventLoopGroup group;
  private volatile @Nullable ProxyDetector proxies;

  /**
   * Starts the event loops.
   *
   * @param name prefix of the thread names
   */
  @SuppressWarnings("deprecation") // The replacements exist only from gRPC 1.83 on.
  public IoThreads(int count, String name) {
    ThreadFactory threads = new DefaultThreadFactory(name, /* daemon= */ true);
    // For a conditional expression, newer compilers name a superclass that older gRPC lacks.
    if (epoll) {
      this.group =
          new io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup(count, threads);
    } else {
      this.group = new io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup(count, threads);
    }
  }

  /**
   * Creates the event loops for the ports of a server process: one for every two processors, since
   * other threads process the requests.
   */
  public static IoThreads ofPorts(String name) {
    return new IoThreads((Runtime.getRuntime().availableProcessors() + 1) / 2, name);
  }

  /**
   * Makes all later channels on these loops connect through an HTTP proxy, whatever the proxy
   * settings of the JVM are.
   */
  public IoThreads connectThrough(InetSocketAddress proxy) {
    proxies = target -> {
      InetSocketAddress address = (InetSocketAddress) target;
      return HttpConnectProxiedSocketAddress.newBuilder()
          .setProxyAddress(proxy)
          .setTargetAddress(address)
          .build();
    };
    return this;
  }

  /** Configures a server to use these loops for new connections and their requests. */
  public NettyServerBuilder serve(NettyServerBuilder builder) {
    return builder
        .bossEventLoopGroup(group)
        .workerEventLoopGroup(group)
        .channelType(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
  }

  /**
   * Like {@link #serve(NettyServerBuilder)}, and closes the connections of clients that do not
   * respond to pings.
   */
  public NettyServerBuilder serve(NettyServerBuilder builder, KeepAlive keepAlive) {
    return serve(builder)
        .channelFactory(() -> withKeepAlive(
            epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel(), keepAlive));
  }

  /**
   * Like {@link #serve(NettyServerBuilder, KeepAlive)}. Without times, the port keeps its
   * connections as etcd does: gRPC pings after two hours, and only TCP finds a machine that has
   * vanished.
   */
  public NettyServerBuilder serve(NettyServerBuilder builder, Optional<KeepAlive> pings) {
    if (pings.isPresent()) {
      return serve(builder, pings.get());
    }
    // gRPC turns TCP's probes on. Without epoll, they keep the times of the operating system.
    return epoll
        ? serve(builder).channelFactory(() -> {
          ServerChannel port = new EpollServerSocketChannel();
          port.pipeline().addFirst(new VanishedClients());
          return port;
        })
        : serve(builder);
  }

  /** Lets a new port close the connections of clients that do not respond to pings. */
  public static ServerChannel withKeepAlive(ServerChannel port, KeepAlive keepAlive) {
    SilenceRule rule = SilenceRule.of(keepAlive.interval(), keepAlive.clientTimeout());
    port.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object connection) {
        SilenceHandler.addTo((Channel) connection, rule);
        context.fireChannelRead(connection);
      }
    });
    return port;
  }

  /**
   * Configures a channel to use one of the loops.
   *
   * @param first creates the first handler of each connection; null: none
   */
  NettyChannelBuilder connect(
      NettyChannelBuilder builder, EventLoop loop, @Nullable Supplier<ChannelHandler> first) {
    builder.eventLoopGroup(loop);
    if (proxies != null) {
      builder.proxyDetector(proxies);
    }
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

  /** Returns all loops. */
  public List<Executor> loops() {
    List<Executor> all = new ArrayList<>();
    group.forEach(all::add);
    return all;
  }

  /** Ends the event loops and waits for their threads. */
  @Override
  public void close() {
    group
        .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
