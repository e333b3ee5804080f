package io.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks how a connection is detected as gRPC or HTTP, and that the detector is removed afterwards.
 */
class ProtocolDetectorTest {
  /** Result of a channel without a timer. */
  private static final long NO_TIMER = -1;

  private static EmbeddedChannel connection() {
    return new EmbeddedChannel(new ProtocolDetector(
        new ConnectionLimit(4),
        Optional.empty(),
        Protocols.ALL,
        new ChannelInboundHandlerAdapter(),
        ChannelInboundHandlerAdapter::new,
        (connection, serveHttp) -> Attributes.EMPTY));
  }

  private static void send(EmbeddedChannel connection, String bytes) {
    connection.writeInbound(Unpooled.copiedBuffer(bytes, US_ASCII));
  }

  /**
   * Regression found by {@code EtcdFuzzIT}: a timer that was not cancelled kept the memory of a
   * connection for 30 seconds after its end.
   */
  @Test
  void knownResultNeedsNoTimer() {
    EmbeddedChannel connection = connection();
    assertThat(connection.runScheduledPendingTasks()).isPositive();
    send(connection, "PR");
    assertThat(connection.pipeline().get(ProtocolDetector.class)).isNotNull();
    send(connection, "I * HTTP/2.0");
    assertThat(connection.pipeline().get(ProtocolDetector.class)).isNull();
    assertThat(connection.runScheduledPendingTasks()).isEqualTo(NO_TIMER);
    var _ = connection.finishAndReleaseAll();
  }

  @Test
  void silentConnectionIsClosed() {
    EmbeddedChannel connection = connection();
    connection.freezeTime();
    send(connection, "PR");
    connection.advanceTimeBy(29, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isTrue();
    connection.advanceTimeBy(2, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isFalse();
  }
}
