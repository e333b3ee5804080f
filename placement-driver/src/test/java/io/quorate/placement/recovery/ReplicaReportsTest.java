package io.quorate.placement.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.ReplicaReport;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What PD tells an operator from the reports of a region without a leader. */
class ReplicaReportsTest {
  private static final StoreId FIRST = new StoreId(1);
  private static final StoreId FOURTH = new StoreId(4);
  private static final Set<StoreId> LOST = Set.of(new StoreId(2), new StoreId(3));
  private static final KeyRange LOW = KeyRange.of(Bytes.EMPTY, Bytes.utf8("m"));
  private static final KeyRange HIGH = KeyRange.of(Bytes.utf8("m"), Bytes.EMPTY);
  private static final RegionDescriptor CHILD = region(8, LOW, 1, 2, 3);
  private static final RegionDescriptor PARENT = region(7, HIGH, 1, 2, 3);
  private static final ReplicaReport NOTHING = ReplicaReport.getDefaultInstance();

  private static RegionDescriptor region(long id, KeyRange range, long... stores) {
    List<Peer> peers = Arrays.stream(stores)
        .mapToObj(store -> Peer.voter(store, 10 * id + store))
        .toList();
    return new RegionDescriptor(new RegionId(id), range, RegionEpoch.FIRST, peers);
  }

  private static ReplicaReport.Builder report(RegionDescriptor region) {
    return ReplicaReport.newBuilder()
        .setRegion(Wire.region(region))
        .setLogTerm(6)
        .setLogIndex(9);
  }

  private static StoredKeys stored(Map<RegionId, Map<StoreId, ReplicaReport>> reports) {
    return new StoredKeys(List.of(CHILD, PARENT), LOST, reports);
  }

  @Test
  void everyVoterOfAnyLogIsExplained() {
    ReplicaReport moved =
        report(region(7, HIGH, 1, 2, 4)).setCountsAsVoter(true).build();
    ReplicaReport refusing =
        report(PARENT).setElectionProblem("refuses all candidates").build();
    Set<StoreId> up = Set.of(FIRST, FOURTH, new StoreId(3));

    ElectionDiagnostics diagnostics =
        new ElectionDiagnostics(Optional.of(PARENT), Map.of(FIRST, refusing, FOURTH, moved), up);

    assertThat(diagnostics.isComplete()).isFalse();
    assertThat(diagnostics.lines())
        .endsWith(
            "  store 1 (log 6/9) refuses all candidates",
            "  store 2 sends no heartbeats",
            "  store 3 has not reported its replica; repeat the command",
            "  store 4 (log 6/9) votes");
  }

  @Test
  void storeThatDoesNotVoteIsNamed() {
    ElectionDiagnostics diagnostics =
        new ElectionDiagnostics(Optional.of(CHILD), Map.of(FIRST, NOTHING), Set.of(FIRST));

    assertThat(diagnostics.isComplete()).isTrue();
    assertThat(diagnostics.lines().get(1)).contains("(no log) does not vote");
  }

  @Test
  void keysAreMissingOnlyOnceEveryMemberHasReported() {
    assertThat(stored(Map.of()).missing()).isEmpty();
    assertThat(stored(Map.of(CHILD.id(), Map.of(FIRST, NOTHING))).missing()).containsExactly(LOW);
  }

  @Test
  void keysOfAStoppedOrUnsplitReplicaAreNotMissing() {
    ReplicaReport stopped =
        ReplicaReport.newBuilder().setStoredRange(Wire.range(KeyRange.ALL)).build();
    StuckRegion gone = new StuckRegion(
        CHILD, StuckRegion.State.GONE, List.of(), true, "no replica survived", Optional.empty());

    for (ReplicaReport parent :
        List.of(stopped, report(region(7, KeyRange.ALL, 1)).build())) {
      StoredKeys keys =
          stored(Map.of(CHILD.id(), Map.of(FIRST, NOTHING), PARENT.id(), Map.of(FIRST, parent)));

      assertThat(keys.missing()).isEmpty();
      assertThat(keys.annotate(gone).detail()).contains("store 1 has keys", "region 7");
    }
  }
}
