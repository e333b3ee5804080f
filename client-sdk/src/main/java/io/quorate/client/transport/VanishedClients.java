package io.quorate.client.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollTcpInfo;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Closes the connections of a port whose client's machine has acknowledged nothing for 15 s. The
 * kernel of a paused process still acknowledges, so such a client keeps its connection. Runs on the
 * event loops.
 */
/* TCP probes only an idle connection. TCP_USER_TIMEOUT would cover the others, but it also closes the connection of a paused client whose buffers are full. */
final class VanishedClients extends ChannelInboundHandlerAdapter {
  private static final int PROBE_SECONDS = 5;
  private static final int PROBES = 2;
  private static final long SILENCE_MILLIS = (1 + PROBES) * PROBE_SECONDS * 1_000L;

  /** Receives each connection that the port has accepted. */
  @Override
  public void channelRead(ChannelHandlerContext port, Object accepted) {
    EpollSocketChannel connection = (EpollSocketChannel) accepted;
    connection.config().setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_SECONDS);
    connection.config().setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS);
    connection.config().setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
    Future<?> checks = TaskScheduler.every(
        port.executor(),
        Duration.ofSeconds(PROBE_SECONDS),
        "check of a connection",
        () -> check(connection));
    ChannelFutures.ignore(connection.closeFuture().addListener(closed -> checks.cancel(false)));
    port.fireChannelRead(connection);
  }

  private static void check(EpollSocketChannel connection) {
    EpollTcpInfo tcp = connection.tcpInfo();
    if (tcp.retransmits() > 0 && tcp.lastAckRecv() >= SILENCE_MILLIS) {
      // A graceful close would wait for the client.
      ChannelFutures.ignore(connection.pipeline().firstContext().close());
    }
  }
}
