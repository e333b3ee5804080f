package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@WithQuorate(splitKeys = "m")
class RegionListIT {
  @Test
  void namespacesAreShownByName(EmbeddedCluster cluster, QuorateClient client) {
    client.namespaces().create("shop").join();
    String pd = " --timeout=60s --pd=" + cluster.pdAddresses();
    quorate("region split k --namespace shop" + pd);

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(keys(pd))
            .containsExactly(
                "[, m)", "[m, ∞)", "shop: [, k)", "shop: [k, ∞)", "reserved for new namespaces"));
    assertThat(keys(" --namespace shop" + pd)).noneMatch(keys -> keys.contains("\\x"));

    client.namespaces().drop("shop").join();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(keys(pd)).noneMatch(keys -> keys.contains("\\x") || keys.contains("shop")));
  }

  /** Returns the keys of each region in the list. */
  private static List<String> keys(String options) {
    return quorate("region list" + options)
        .lines()
        .skip(1)
        .map(line -> line.split(" +", 6)[5].replace("  s1=server-1", ""))
        .toList();
  }

  private static String quorate(String line) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    assertThat(Quorate.execute(out, out, line.split(" "))).as("%s", output).isZero();
    return output.toString();
  }
}
