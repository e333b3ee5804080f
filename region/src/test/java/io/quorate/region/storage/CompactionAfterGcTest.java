package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.history.GcLimits;
import io.quorate.region.history.GcLoop;
import io.quorate.region.history.GcReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the {@link GcLoop} has the files of a real replica compacted. */
class CompactionAfterGcTest {
  private static final int MIB = 1 << 20;

  private final List<RegionDescriptor> compacted = new CopyOnWriteArrayList<>();
  private TestStore store;
  private RegionStore region;
  private GcLoop loop;

  private record Follower(RegionStore store) implements GcReplica {
    @Override
    public RegionDescriptor descriptor() {
      return store.descriptor();
    }

    @Override
    public boolean leading() {
      return false;
    }

    @Override
    public long gcSafePoint() {
      return store.gcSafePoint();
    }

    @Override
    public long lastRevision() {
      return store.lastRevision();
    }

    @Override
    public long dataMark() {
      return store.readMark();
    }

    @Override
    public long approximateVersions() {
      return store.counters().orElseThrow().versions();
    }

    @Override
    public long approximateBytes() {
      return store.approximateBytes();
    }

    @Override
    public void advanceGcSafePoint(long to) {
      throw new AssertionError("a follower proposes nothing");
    }

    @Override
    public Optional<GcPass> clean() {
      return store.clean();
    }
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    region = store.create(1, KeyRange.ALL);
    store.store().counting().run(() -> true, () -> {});
    loop = new GcLoop(GcLimits.defaults(), () -> List.of(new Follower(region)), compacted::add);
    loop.start();
  }

  @AfterEach
  void close() {
    loop.close();
    store.close();
  }

  private void put(int from, int until, int valueBytes) {
    for (int key = from; key < until; key++) {
      LoggedCommand put = new LoggedCommand(
          region.lastRevision() + 1,
          region.descriptor().epoch().version(),
          IdempotencyKey.NONE,
          Put.of(Bytes.utf8("k" + key), Bytes.wrap(new byte[valueBytes])));
      Entries.apply(region, List.of(put));
    }
  }

  private void collect() {
    long target = region.lastRevision() + 1;
    region
        .changes()
        .advanceGcSafePoint(region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(target));
    loop.target(target);
    await().atMost(Duration.ofMinutes(1)).until(() -> loop.progress().settled() == target);
  }

  @Test
  void filesAreCompactedWhenFewVersionsWereHalfOfTheirBytes() {
    put(0, 20, MIB);
    put(0, 9, 1);
    collect();
    assertThat(compacted).isEmpty();

    put(9, 11, 1);
    collect();
    assertThat(compacted).containsExactly(region.descriptor());
  }

  @Test
  void garbageThatRocksDbHasDroppedDoesNotCount() {
    put(0, 20, MIB);
    put(0, 9, 1);
    collect();
    new RangeCompactor(store.store()).compact(region.descriptor());

    put(9, 11, 1);
    collect();
    assertThat(loop.progress().removed()).isEqualTo(11);
    assertThat(compacted).isEmpty();
  }
}
