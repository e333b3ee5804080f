package io.quorate.bench.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.setup.Endpoints;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.testing.EtcdProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.HdrHistogram.Recorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the command against Quorate and against etcd. */
@Timeout(120)
class ControlPlaneIT {
  @Test
  void quorateSendsEveryEventWhileAnEndpointIsDown() throws IOException {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("/bench/registry/leases/kube-node-lease/node-10000300")
        .start()) {
      runsWithoutViolations(
          cluster.storeAddress(1) + ",127.0.0.1:" + FreePorts.take(1).get(0));
    }
  }

  @Test
  void etcdSendsEveryEvent(@TempDir Path directory) throws Exception {
    try (EtcdProcess etcd =
        EtcdProcess.start(EtcdProcess.installed().orElseThrow(), directory, FreePorts.take(2))) {
      runsWithoutViolations("http://" + etcd.address());
    }
  }

  @Test
  void eventsThatNeverArriveAreReported() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start();
        Endpoints endpoints =
            Endpoints.plain(List.of(cluster.storeAddress(1)), Duration.ofMinutes(1))) {
      ResourceStore store = new ResourceStore(endpoints, new Resource("/pods/", 2, 16));
      // The watch starts in the future, so it skips the write.
      ResourceStore.Listing later =
          new ResourceStore.Listing(Integer.MAX_VALUE, store.list().objects());
      ResourceWatch watch = new ResourceWatch(endpoints, 0, store, later, new Recorder(1));
      store.put(1, 0, new SplittableRandom(1)).join();
      assertThat(watch.violations(store.list().objects()))
          .containsExactly(
              "a watch of /pods/ lacks the events of 1 acknowledged writes",
              "a watch of /pods/ differs from the last list in 1 objects");
    }
  }

  private static void runsWithoutViolations(String endpoint) throws IOException {
    StringWriter out = new StringWriter();
    int code = new CommandLine(new ControlPlaneCommand())
        .setOut(new PrintWriter(out))
        .execute(("--endpoints " + endpoint
                + " --nodes 600 --watchers 2 --rate 200 --warmup 0 --seconds 3 --list-seconds 1 --compact-seconds 2 --json")
            .split(" ", -1));
    assertThat(code).as(out.toString()).isZero();
    JsonNode result = new ObjectMapper().readTree(out.toString());
    assertThat(result.path("violations")).isEmpty();
    assertThat(result.path("events").asLong())
        .isGreaterThanOrEqualTo(
            2 * (result.path("ops").asLong() - result.path("conflicts").asLong()));
    for (String field : List.of("ops", "eventP50us", "lists", "compactions")) {
      assertThat(result.path(field).asLong()).as(field).isPositive();
    }
  }
}
