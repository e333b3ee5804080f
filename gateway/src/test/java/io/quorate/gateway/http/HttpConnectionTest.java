package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.quorate.memory.RequestMemory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an HTTP/1.1 connection without a network. */
class HttpConnectionTest {
  private final ManagedChannel anonymous =
      InProcessChannelBuilder.forName("nobody").build();
  private final CompletableFuture<HttpPages.Page> page = new CompletableFuture<>();
  private final EmbeddedChannel connection = new EmbeddedChannel(
      new HttpConnection(anonymous, path -> Optional.of(page), RequestMemory.ofHeap()));

  @AfterEach
  void close() {
    var _ = connection.finishAndReleaseAll();
    anonymous.shutdownNow();
  }

  private void request() {
    connection.writeInbound(
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/health"));
  }

  private void passTime() {
    connection.pipeline().fireUserEventTriggered(IdleStateEvent.ALL_IDLE_STATE_EVENT);
  }

  @Test
  void clientWithoutRequestsIsDisconnected() {
    passTime();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void clientAwaitingAResponseIsNotDisconnected() {
    request();
    passTime();
    assertThat(connection.isOpen()).isTrue();
    page.complete(new HttpPages.Page(200, "text/plain", "well"));
    connection.runPendingTasks();
    assertThat(connection.<Object>readOutbound()).isNotNull();
    passTime();
    assertThat(connection.isOpen()).isFalse();
  }
}
