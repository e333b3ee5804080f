package io.quorate.store.listen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class GrpcMetricsTest {
  @Test
  void callsAreCountedUnderEtcdsNamesAndLabels() throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    String name = InProcessServerBuilder.generateName();
    Server server = InProcessServerBuilder.forName(name)
        .directExecutor()
        .addService(new GrpcMetrics(registry).observe(new KVGrpc.KVImplBase() {}.bindService()))
        .build()
        .start();
    ManagedChannel channel =
        InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      assertThatThrownBy(
              () -> KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance()))
          .hasMessageContaining("UNIMPLEMENTED");
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
    String labels = "grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"";
    assertThat(registry.scrape())
        .contains(
            "grpc_server_started_total{" + labels + "} 1",
            "grpc_server_handled_total{grpc_code=\"Unimplemented\"," + labels + "} 1",
            "grpc_server_handling_seconds_bucket{" + labels + ",le=\"+Inf\"} 1");
    assertThat(GrpcMetrics.codeName(Status.Code.DEADLINE_EXCEEDED)).isEqualTo("DeadlineExceeded");
  }
}
