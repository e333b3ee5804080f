package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The namespaces beside that of a run. They have its keys and lease ids, delete and compact
 * everything, and are created, restored and dropped. The model notices if any of that reaches the
 * run; {@code default} keeps keys that the run must not change. Blocks.
 */
final class Neighbours {
  private static final Bytes VALUE = Bytes.utf8("of a neighbour");

  private final Run run;
  private final QuorateClient operator;
  private final List<KeyValue> kept;
  private int created;

  Neighbours(Run run) {
    this.run = run;
    this.operator = run.cluster().processes().client();
    fill(operator, 0);
    this.kept = operator.blocking().range(KeyRange.ALL).kvs();
  }

  private static long fill(QuorateClient client, long lease) {
    return client
        .blocking()
        .putAll(
            IntStream.range(0, Requests.KEYS)
                .boxed()
                .collect(Collectors.toMap(Requests::key, key -> VALUE)),
            PutOptions.DEFAULT.withLease(lease));
  }

  void disturb() {
    String name = "neighbour-" + created++;
    run.history().log("life of " + name);
    operator.namespaces().create(name).join();
    try (QuorateClient neighbour = operator.namespace(name)) {
      neighbour.restore(kept).join();
      assertThat(neighbour.blocking().range(KeyRange.ALL).kvs()).isEqualTo(kept);
      for (long lease :
          run.cluster().client().blocking().leases().list().stream().limit(2).toList()) {
        neighbour.leases().grant(3600, lease).join();
        fill(neighbour, lease);
        neighbour.blocking().leases().revoke(lease);
      }
      neighbour.blocking().deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT);
      long newest = fill(neighbour, 0);
      neighbour.blocking().compact(newest);
      operator.blocking().compact(newest);
    }
    operator.namespaces().drop(name).join();
    run.coverage().reached(Coverage.Path.NEIGHBOUR);
  }

  void assertUnchanged() {
    Differences.assertNone(operator.blocking().range(KeyRange.ALL).kvs(), kept);
    assertThat(operator.blocking().leases().list()).isEmpty();
  }
}
