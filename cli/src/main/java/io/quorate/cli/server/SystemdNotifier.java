package io.quorate.cli.server;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.quorate.client.transport.IoThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Reports to systemd, for units of {@code Type=notify}. The JDK has no datagram sockets of the Unix
 * domain. Stateless. Blocks.
 */
final class SystemdNotifier {
  private static final long TIMEOUT_SECONDS = 5;

  private SystemdNotifier() {}

  /**
   * Reports that the process is ready. A failure is logged.
   *
   * @param socket value of {@code NOTIFY_SOCKET}: a path, a name after @, or empty if there is no
   *     service manager
   */
  static void notifyReady(String socket) {
    report(socket, "READY=1");
  }

  /**
   * Asks for more time: a server that copies its replicas may need longer than the unit's timeout.
   */
  static void notifyStarting(String socket, Duration further) {
    report(socket, "EXTEND_TIMEOUT_USEC=" + further.toMillis() * 1_000);
  }

  private static void report(String socket, String message) {
    if (socket.isEmpty()) {
      return;
    }
    try {
      send(new DomainSocketAddress(socket.replaceFirst("^@", "\0")), message);
    } catch (IOException e) {
      LoggerFactory.getLogger(SystemdNotifier.class)
          .warn(
              "systemd was not notified, use Type=exec in the unit: socket={} cause={}",
              socket,
              e.getMessage());
    }
  }

  private static void send(DomainSocketAddress address, String message) throws IOException {
    if (!Epoll.isAvailable()) {
      throw new IOException("Netty's native transport is not available");
    }
    try (IoThreads loop = new IoThreads(1, "notify")) {
      Channel channel = new EpollDomainDatagramChannel();
      await(loop.next().register(channel));
      await(channel.connect(address));
      await(channel.writeAndFlush(Unpooled.copiedBuffer(message, StandardCharsets.US_ASCII)));
    }
  }

  private static void await(ChannelFuture step) throws IOException {
    if (!step.awaitUninterruptibly(TIMEOUT_SECONDS, TimeUnit.SECONDS) || !step.isSuccess()) {
      throw new IOException(step.isDone() ? String.valueOf(step.cause()) : "timeout");
    }
  }
}
