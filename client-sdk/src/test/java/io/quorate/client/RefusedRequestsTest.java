package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.sim.SimCluster;
import io.quorate.client.sim.SimStore;
import io.quorate.client.txn.CommitStep;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how the complete client continues requests that a fake store keeps refusing. */
class RefusedRequestsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes Z = Bytes.utf8("z");

  private final SimCluster cluster = new SimCluster(3, "m");
  private final QuorateClient client = QuorateClient.open(cluster.config(Duration.ofSeconds(10)));
  private final BlockingClient kv = client.blocking();

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private void refuseAsLocked(Predicate<Request> refused) {
    cluster
        .leaderOf("a")
        .script(request -> Optional.of(
                Response.newBuilder().setRefusal(Refusal.newBuilder().setCode(RefusalCode.LOCKED)))
            .filter(response -> refused.test(request)));
  }

  @Test
  void aTxnThatOnlyReadsDoesNotWaitUntilItsRangeHasNoLocks() {
    kv.put(A, Z);
    refuseAsLocked(Request::hasTxn);
    assertThat(kv.txn().then(TxnOp.get(A)).commit().range(0).kvs())
        .extracting(KeyValue::value)
        .containsExactly(Z);
  }

  @Test
  void aGetThatMeetsANewLockAfterEachPassedOneReadsAtARevision() {
    kv.put(A, A);
    try (QuorateClient dying = QuorateClient.open(
        cluster.config().withCommitSteps(step -> !(step instanceof CommitStep.RequestRevision)))) {
      Awaitility.await()
          .until(dying.txn().then(TxnOp.put(A, Z), TxnOp.put(Z, Z)).commit()::isDone);
    }
    assertThat(cluster.locks()).isEqualTo(2);
    refuseAsLocked(request -> request.hasGet() && request.getPastTxnsCount() > 0);

    assertThat(kv.get(A).orElseThrow().value()).isEqualTo(A);

    assertThat(cluster.leaderOf("a").seen())
        .anyMatch(request -> request.getRange().getRevision() > 0);
  }

  /** The first attempt may still arrive. With another idempotency key, both would be applied. */
  @Test
  void aCommitWithAnUnknownOutcomeIsRepeatedAsItselfAfterALock() {
    AtomicInteger commits = new AtomicInteger();
    SimStore store = cluster.leaderOf("a");
    store.fault(request -> request.hasPrewrite() && commits.incrementAndGet() == 1
        ? SimStore.Outcome.INDETERMINATE
        : null);
    refuseAsLocked(request -> request.hasPrewrite() && commits.get() == 2);

    kv.transact(tx -> {
      tx.put(A, Z);
      return true;
    });

    assertThat(store.seen().stream().filter(Request::hasPrewrite).map(Request::getSequence))
        .hasSizeGreaterThanOrEqualTo(3)
        .satisfies(sequences -> assertThat(sequences.stream().distinct()).hasSize(1));
  }

  /** A store before release 0.8 refuses a retry without looking for its first attempt. */
  @ParameterizedTest
  @EnumSource(names = {"REQUEST_TOO_LARGE", "TOO_MANY_OPERATIONS", "PERMISSION_DENIED"})
  void aRefusalOutsideTheLogLeavesAnEarlierAttemptUnknown(RefusalCode code) {
    AtomicInteger puts = new AtomicInteger();
    SimStore store = cluster.leaderOf("a");
    store.fault(request ->
        request.hasPut() && puts.incrementAndGet() == 1 ? SimStore.Outcome.INDETERMINATE : null);
    store.script(request -> Optional.of(
            Response.newBuilder().setRefusal(Refusal.newBuilder().setCode(code)))
        .filter(response -> request.hasPut() && puts.get() > 1));

    assertThatThrownBy(() -> kv.put(A, Z)).isInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(() -> kv.put(A, Z)).isInstanceOf(RefusedException.class);
  }

  @Test
  void aStaleRangeDoesNotWaitForAQuietRegionThatIsBehindACompaction() {
    long behind = kv.put(A, A).revision();
    long compacted = kv.put(Z, Z).revision();
    long quiet = cluster.regionOf(A).descriptor().id().value();
    for (SimStore store : cluster.holdersOf(A)) {
      store.script(request -> {
        long revision = request.getRange().getRevision();
        if (request.getRegionId() == quiet && revision == 0) {
          return Optional.of(Response.newBuilder()
              .setRevision(behind)
              .setRange(RangeResponse.getDefaultInstance()));
        }
        return request.getRegionId() != quiet && revision == behind
            ? Optional.of(Response.newBuilder()
                .setRefusal(
                    Refusal.newBuilder().setCode(RefusalCode.COMPACTED).setCompacted(compacted)))
            : Optional.empty();
      });
    }

    RangeResult found = kv.range(KeyRange.ALL, RangeOptions.DEFAULT.withStale());

    assertThat(found.revision()).isEqualTo(compacted);
    assertThat(found.kvs()).extracting(KeyValue::key).containsExactly(A, Z);
  }
}
