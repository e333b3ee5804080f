package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.store.RequestLogConfig;
import io.quorate.trace.RequestTracer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Traces of requests from the client to stores and placement drivers. */
class TracingIT {
  /** Keeps what ended, as {@code side operation < parent}. */
  private static final class Recorder implements RequestTracer {
    private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "");

    private final List<String> ended = new CopyOnWriteArrayList<>();

    @Override
    public Span begin(Side side, String operation, String parent) {
      return new Span() {
        @Override
        public String traceparent() {
          return operation;
        }

        @Override
        public void run(Runnable task) {
          CURRENT.set(operation);
          task.run();
          CURRENT.remove();
        }

        @Override
        public void end(@Nullable String failure) {
          ended.add(side + " " + operation + " < " + parent + (failure == null ? "" : " failed"));
        }
      };
    }

    @Override
    public String current() {
      return CURRENT.get();
    }
  }

  @Test
  void spansOfAllProcessesBelongToThatOfTheClient() {
    Recorder recorder = new Recorder();
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
            .stores(1)
            .configureStores(config ->
                config.withRequestLog(new RequestLogConfig(Duration.ZERO, false, recorder)))
            .configurePds(config -> config.withTracer(recorder))
            .start();
        QuorateClient client =
            QuorateClient.open(ClientConfig.of(cluster.pdAddresses()).withTracer(recorder))) {
      client.blocking().put(Bytes.utf8("greeting"), Bytes.utf8("hello"));
      // The client's span may end a moment after the result is returned.
      await()
          .untilAsserted(() -> assertThat(recorder.ended)
              .contains(
                  "SERVER quorate.PlacementService/LookupRegions < quorate put",
                  "SERVER quorate pd revisions < quorate store put",
                  "SERVER quorate store put < quorate put",
                  "CLIENT quorate put < "));
      client.blocking().range(KeyRange.ALL);
      await()
          .untilAsserted(() -> assertThat(recorder.ended)
              .contains("SERVER quorate pd revisions < quorate store range"));
    }
  }
}
