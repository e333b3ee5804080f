package io.quorate.region.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.region.storage.GcPass;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GcLoopTest {
  private static final int PROPOSALS_PER_SECOND = 100;
  private static final int REGIONS = PROPOSALS_PER_SECOND + 20;

  /** A leader that is behind again as soon as it has proposed. */
  private record BusyLeader(long id, List<Long> proposals) implements GcReplica {
    @Override
    public RegionDescriptor descriptor() {
      return new RegionDescriptor(
          new RegionId(id), KeyRange.ALL, RegionEpoch.FIRST, List.of(Peer.voter(1, id)));
    }

    @Override
    public boolean leading() {
      return true;
    }

    @Override
    public long gcSafePoint() {
      return 0;
    }

    @Override
    public long lastRevision() {
      return 10;
    }

    @Override
    public long dataMark() {
      return 0;
    }

    @Override
    public long approximateVersions() {
      return 0;
    }

    @Override
    public void advanceGcSafePoint(long to) {
      proposals.add(id);
    }

    @Override
    public Optional<GcPass> clean() {
      return Optional.empty();
    }
  }

  @Test
  void everyRegionProposesBeforeOneProposesAgain() {
    List<Long> proposals = new CopyOnWriteArrayList<>();
    List<BusyLeader> regions = LongStream.rangeClosed(1, REGIONS)
        .mapToObj(id -> new BusyLeader(id, proposals))
        .toList();
    GcLimits limits = new GcLimits(1000, 100, PROPOSALS_PER_SECOND, Duration.ofMillis(10), 1);
    try (GcLoop loop = new GcLoop(limits, () -> regions, region -> false)) {
      loop.target(5);
      loop.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> proposals.size() > REGIONS);
    }

    assertThat(proposals.subList(0, REGIONS)).doesNotHaveDuplicates();
  }
}
