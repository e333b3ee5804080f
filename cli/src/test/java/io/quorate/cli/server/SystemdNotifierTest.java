package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainDatagramPacket;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.quorate.client.transport.IoThreads;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receives the report as systemd does, at a path and at an abstract name. */
@EnabledOnOs(OS.LINUX)
class SystemdNotifierTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "@"})
  void readinessArrives(String prefix, @TempDir Path directory) {
    String name = directory.resolve("notify").toString();
    CompletableFuture<String> received = new CompletableFuture<>();
    try (IoThreads loop = new IoThreads(1, "systemd")) {
      Channel socket = new EpollDomainDatagramChannel();
      socket.pipeline().addLast(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, DomainDatagramPacket packet) {
          received.complete(packet.content().toString(StandardCharsets.US_ASCII));
        }
      });
      var _ = loop.next().register(socket).syncUninterruptibly();
      var _ = socket
          .bind(new DomainSocketAddress(prefix.replace('@', '\0') + name))
          .syncUninterruptibly();

      SystemdNotifier.notifyReady(prefix + name);

      assertThat(received).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("READY=1");
    }
  }
}
