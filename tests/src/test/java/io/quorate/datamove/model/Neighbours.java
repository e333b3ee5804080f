package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.RegionSpread;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceStatus;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The namespaces beside that of a run. They have its keys and lease ids, delete and compact
 * everything, and are created, restored and dropped. The model notices if any of that reaches the
 * run; {@code default} keeps keys that the run must not change. Blocks.
 */
final class Neighbours {
  private static final Bytes VALUE = Bytes.utf8("of a neighbour");
  private static final String BARRIER = "neighbours";

  private final Run run;
  private final QuorateClient operator;
  private final List<KeyValue> kept;
  private int created;

  Neighbours(Run run) {
    this.run = run;
    this.operator = run.cluster().processes().client();
    SetUpBarrier.hold(operator, BARRIER);
    fill(operator, 0);
    operator.placement().history().release(BARRIER).join();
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

  /**
   * Clones the keys and leases of the run into the namespace that follows it, splits the clone, and
   * drops it. Its regions are then merged into the last one of the run.
   */
  void cloneAndDrop(Random random) throws InterruptedException {
    String name = "clone-" + created++;
    run.history().log("life of " + name);
    QuorateClient original = run.cluster().client();
    operator.namespaces().create(name).join();
    try (QuorateClient clone = operator.namespace(name)) {
      new RegionSpread(clone.placement())
          .splitAt(random
              .ints(1 + random.nextInt(2), 1, Requests.KEYS)
              .distinct()
              .sorted()
              .mapToObj(Requests::key)
              .toList());
      for (long lease : original.blocking().leases().list()) {
        clone.leases().grant(3600, lease).join();
        fill(clone, lease);
      }
    } finally {
      operator.namespaces().drop(name).join();
    }
  }

  /**
   * Checks that leases with keys in every region outlive the drop of a clone: they accept puts, and
   * their keys go with them. The cluster must be undisturbed.
   */
  void assertLeasesOutliveClone(Workload workload, Random random) throws InterruptedException {
    BlockingClient original = run.cluster().client().blocking();
    List<Long> leases = List.of(
        original.leases().grant(3600).id(), original.leases().grant(3600).id());
    leases.forEach(lease -> workload.putUnder(lease, random));
    dropRemaining();
    cloneAndDrop(random);
    Run.eventually("the regions of dropped namespaces are merged away")
        .until(() -> IntStream.rangeClosed(1, ModelCluster.STORES)
            .mapToObj(store -> run.cluster().engine(store).regions())
            .flatMap(Collection::stream)
            .map(region -> region.descriptor().range())
            .allMatch(range -> NamespaceKeys.of(range) <= 1 || NamespaceKeys.isUnused(range)));
    workload.putUnder(leases.get(0), random);
    leases.forEach(workload::revoke);
    run.coverage().reached(Coverage.Path.DROPPED_CLONE);
  }

  /** Drops the neighbours and clones whose life a disturbance has interrupted. */
  private void dropRemaining() {
    operator.namespaces().list().join().stream()
        .map(NamespaceStatus::getInfo)
        .filter(info -> info.getId() > 1)
        .forEach(info -> operator.namespaces().drop(info.getName()).join());
  }

  void assertUnchanged() {
    Differences.assertNone(operator.blocking().range(KeyRange.ALL).kvs(), kept);
    assertThat(operator.blocking().leases().list()).isEmpty();
  }
}
