package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.storage.SharedWrite;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * Old versions are removed in steps of any size, while regions are written, split, replaced by
 * snapshots and restarted. Readable versions must stay as in a simple model, reads below the GC
 * safe point must be refused, and in the end no unreadable version may be left.
 */
final class GcProperties {
  private static final MvccReader.Bounds BOUNDS = new MvccReader.Bounds(1 << 20, true);
  private static final AtomicLong regions = new AtomicLong(1);

  @TempDir
  static Path directory;

  private static TestStore cached;
  private static TestStore uncached;

  @BeforeAll
  static void open() {
    // Few keys in a block: counts come from several of them.
    cached = new TestStore(
        directory.resolve("cached"), SharedStoreConfig.defaults().withCountedBlockKeys(2));
    uncached = new TestStore(
        directory.resolve("uncached"),
        SharedStoreConfig.defaults()
            .withCacheBytes(0)
            .withCountedBlockKeys(3)
            .withLayout(TestStore.SMALL_LIMITS));
  }

  @AfterAll
  static void close() {
    cached.close();
    uncached.close();
  }

  /** Creates new regions on this store, without logs. */
  static final class SplitRecorder implements SplitGroupSeeder {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {}
  }

  /** One region, its model, and the garbage collection pass in progress. */
  private static final class Part {
    RegionStore region;
    EtcdModel model;
    Optional<GcPass> pass = Optional.empty();
    Optional<HeadIndexer> indexer = Optional.empty();

    Part(RegionStore region, EtcdModel model) {
      this.region = region;
      this.model = model;
    }
  }

  private static final class World {
    final Random random;
    final TestStore store;
    final Commands commands;
    final List<Part> parts = new ArrayList<>();
    long revision = 1;

    World(long seed, TestStore store) {
      this.random = new Random(seed);
      this.store = store;
      // An earlier run may have ended with a restart.
      store.learnFeatureLevel();
      long id = regions.incrementAndGet();
      Bytes prefix = Bytes.utf8("region-" + id + "/");
      this.commands = new Commands(random, prefix);
      RegionStore region = store.create(id, KeyRange.prefix(prefix));
      parts.add(new Part(region, new EtcdModel(region.descriptor())));
    }

    void write(Part part, int count) {
      List<LoggedCommand> batch = new ArrayList<>();
      List<Outcome> expected = new ArrayList<>();
      long epoch = part.region.descriptor().epoch().version();
      for (int i = 0; i < count; i++) {
        revision += 1 + random.nextInt(3);
        LoggedCommand loggedCommand =
            new LoggedCommand(revision, epoch, IdempotencyKey.NONE, commands.command(revision));
        batch.add(loggedCommand);
        expected.add(part.model.apply(loggedCommand));
      }
      LogCommands entry = LogCommands.of(part.region.descriptor().epoch(), batch);
      try (ApplySession session = part.region.begin()) {
        assertThat(session.apply(
                part.region.appliedIndex() + 1, 1, LogCodec.decode(LogCodec.encode(entry))))
            .isEqualTo(expected);
        // The conversion may write between any two steps of an apply.
        maybeIndex(part);
        if (random.nextBoolean()) {
          session.commit();
          return;
        }
        SharedWrite write = session.prepareCommit();
        maybeIndex(part);
        if (write.tryBegin()) {
          store.store().database().writeReplayable(write.records());
          write.end(/* written= */ true);
          session.finishCommit(() -> {});
          return;
        }
      }
      try (ApplySession again = part.region.begin()) {
        assertThat(again.apply(part.region.appliedIndex() + 1, 1, entry)).isEqualTo(expected);
        again.commit();
      }
    }

    /** Counts the replica, and lets the feature level be known after some time. */
    void count(Part part) {
      if (random.nextBoolean()) {
        store.learnFeatureLevel();
      }
      part.region.counting().count(() -> {});
    }

    private void maybeIndex(Part part) {
      if (random.nextInt(4) == 0) {
        count(part);
      }
      if (random.nextInt(3) == 0) {
        index(part);
      }
    }

    void raise(Part part, long to) {
      part.region
          .changes()
          .advanceGcSafePoint(part.region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(to));
      long last = part.model.lastRevision();
      part.model.raiseGcSafePoint(last == 0 ? 0 : Math.min(to, last + 1));
      assertThat(part.region.gcSafePoint()).isEqualTo(part.model.gcSafePoint());
    }

    /**
     * Runs a step of the pass in progress, or of a new one. Returns whether there was something to
     * do.
     */
    boolean clean(Part part, int records) {
      if (part.pass.isEmpty()) {
        part.pass = random.nextBoolean() ? part.region.clean() : part.region.cleanBehindParts(0);
      }
      boolean any = part.pass.isPresent();
      if (any && step(part.pass.get(), part.region, records)) {
        part.pass = Optional.empty();
      }
      return any;
    }

    /** What a pass reports as removed decides about compactions, and must be exact. */
    private static boolean step(GcPass pass, RegionStore region, int records) {
      Optional<RegionCounters> before = region.counters();
      long versions = pass.removed();
      long bytes = pass.removedBytes();
      boolean over = pass.step(records);
      RegionCounters removed =
          new RegionCounters(0, 0, pass.removed() - versions, pass.removedBytes() - bytes);
      assertThat(region.counters()).isEqualTo(before.map(known -> known.minus(removed)));
      return over;
    }

    /** Runs a step of the indexer in progress, or of a new one. */
    void index(Part part) {
      part.indexer = part.indexer
          .or(part.region::indexHeads)
          .filter(indexer -> !indexer.step(1 + random.nextInt(3)));
    }

    /** Gives a live key the head that older builds store for hot keys. */
    void markHotKey() {
      Bytes key = commands.key();
      if (parts.stream()
          .anyMatch(part -> part.region.descriptor().range().contains(key)
              && part.region.head(key).isLive())) {
        WriteBatchEncoder batch = new WriteBatchEncoder(0);
        Objects.requireNonNull(store.store().database().heads()).put(batch, key, Head.SEARCH);
        store.store().database().writeReplayable(batch);
      }
    }

    void split(Part part) {
      Bytes at = commands.key();
      RegionDescriptor before = part.region.descriptor();
      if (!before.range().contains(at) || at.equals(before.range().start())) {
        return;
      }
      long id = regions.incrementAndGet();
      Split split = new Split(
          before.epoch(), List.of(new Split.NewRegion(at, new RegionId(id), List.of(id))));
      RegionChanges.SplitResult splitResult = part.region
          .changes()
          .split(part.region.appliedIndex() + 1, 1, split, new SplitRecorder());
      RegionStore child = splitResult.born().get(0);
      parts.add(new Part(child, part.model.split(child.descriptor())));
      part.model = part.model.split(part.region.descriptor());
    }

    /**
     * Merges a region with its right neighbour by the log entries of a merge. Both may have a pass
     * in progress.
     */
    void join(Part left) {
      Optional<Part> neighbour = parts.stream()
          .filter(other -> other
              .region
              .descriptor()
              .range()
              .start()
              .equals(left.region.descriptor().range().end()))
          .findFirst();
      if (neighbour.isEmpty()) {
        return;
      }
      Part right = neighbour.get();
      RegionId id = left.region.descriptor().id();
      long generation = left.region.appliedIndex() + 1;
      step(
          left, new MergeStep.Prepare(left.region.descriptor().epoch(), right.region.descriptor()));
      step(right, new MergeStep.Freeze(right.region.descriptor().epoch(), id, generation));
      step(left, new MergeStep.Commit(generation));
      parts.remove(right);
      left.model = left.model.join(right.model, left.region.descriptor());
      assertThat(left.region.gcSafePoint()).isEqualTo(left.model.gcSafePoint());
    }

    private static void step(Part part, MergeStep step) {
      assertThat(part.region.changes().merge(part.region.appliedIndex() + 1, 1, step))
          .isInstanceOf(Outcome.Merge.class);
    }

    /** Discards all state in memory, including the pass. */
    void restart() {
      store.forgetWithFeatureLevel();
      for (Part part : parts) {
        part.region = store.store().open(part.region.descriptor().id());
        part.pass = Optional.empty();
        part.indexer = Optional.empty();
      }
    }

    /** Replaces the replica with its own snapshot. A pass may be in progress. */
    void replace(Part part) throws Exception {
      SnapshotTransfers.replace(store, store, part.region);
    }

    /**
     * Deletes the GC checkpoint, as in a store of an older build: then neither the progress nor the
     * start of the change index is known.
     */
    void forgetRecord(Part part) throws Exception {
      store
          .store()
          .database()
          .db()
          .delete(
              store.store().database().family(StoreDatabase.META),
              RegionMeta.key(RegionMeta.GC_CHECKPOINT, part.region.descriptor().id()));
      part.pass = Optional.empty();
    }

    /** Checks the newest versions as they are on disk, and their index. */
    void checkNewest(Part part) {
      for (Bytes key : part.model.history().keySet()) {
        List<Version> kept = part.model.kept(key, store.featureLevel());
        assertThat(part.region.load(List.of(key)).get(0).orAbsent())
            .as("%s", key)
            .isEqualTo(kept.isEmpty() ? Version.NONE : kept.get(kept.size() - 1).orAbsent());
      }
      try (RegionChecksum checksum = part.region.sum(1, 0)) {
        assertThat(checksum.wronglyIndexedKeys()).isEmpty();
      }
    }

    /** Checks what a watcher reads that catches up. */
    void checkChanges(Part part) {
      long after = part.model.gcSafePoint();
      List<KeyVersion> expected = new ArrayList<>();
      part.model
          .history()
          .forEach((key, versions) -> versions.stream()
              .filter(version -> version.modRevision() > after)
              .forEach(version -> expected.add(new KeyVersion(key, version))));
      List<KeyVersion> found = new ArrayList<>();
      VersionScan scan = part.region
          .changeReader()
          .scan(part.region.descriptor().range(), ChangeRevision.endOf(after), revision);
      while (!scan.isDone()) {
        scan.step(3)
            .forEach(change ->
                found.add(new KeyVersion(change.key(), part.region.indexedVersion(change))));
        maybeIndex(part);
      }
      assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    }

    void checkReads(Part part) {
      checkChanges(part);
      checkNewest(part);
      long gcSafePoint = part.model.gcSafePoint();
      long oldest = Math.min(gcSafePoint, part.region.lastRevision());
      RegionDescriptor region = part.region.descriptor();
      for (long at = 1; at <= revision; at += 1 + random.nextInt(3)) {
        RangeQuery drawn = commands.query(at).at(at);
        RangeQuery query = region.range().contains(drawn.range())
            ? drawn
            : RangeQuery.of(region.range()).at(at);
        Outcome expected = at < oldest
            ? new Outcome.Refused(Refusal.compacted(gcSafePoint))
            : new Outcome.Done(at, new Result.Found(part.model.range(query, at)));
        assertThat(part.region.read(query, revision, 0, BOUNDS))
            .as("%s", query)
            .isEqualTo(expected);
      }
      for (long at : List.of(gcSafePoint - 1, gcSafePoint, gcSafePoint + 1)) {
        if (at > 0 && at <= revision) {
          RangeQuery query = RangeQuery.of(region.range()).at(at);
          assertThat(part.region.read(query, revision, 0, BOUNDS))
              .isEqualTo(
                  at < oldest
                      ? new Outcome.Refused(Refusal.compacted(gcSafePoint))
                      : new Outcome.Done(at, new Result.Found(part.model.range(query, at))));
        }
      }
    }

    /** Returns the stored versions of each key, oldest first. */
    Map<Bytes, List<Version>> stored(Part part) {
      Map<Bytes, List<Version>> found = new TreeMap<>();
      for (KeyVersion one :
          TestStore.versions(store.store(), part.region.descriptor().range())) {
        found.computeIfAbsent(one.key(), absent -> new ArrayList<>()).add(0, one.version());
      }
      return found;
    }

    /** Returns the revisions in the change index under the region's id. */
    List<Long> indexedRevisions(Part part) {
      List<Long> revisions = new ArrayList<>();
      SharedStore shared = store.store();
      RegionId id = part.region.descriptor().id();
      try (ReadOptions options = new ReadOptions().setTotalOrderSeek(true);
          RocksIterator change = shared
              .database()
              .db()
              .newIterator(shared.database().family(StoreDatabase.CHANGES), options)) {
        for (change.seek(ChangeRecord.key(id, 0, 0)); change.isValid(); change.next()) {
          byte[] place = change.key();
          if (!java.util.Arrays.equals(
              place, 0, Long.BYTES, ChangeRecord.key(id, 0, 0), 0, Long.BYTES)) {
            break;
          }
          revisions.add(java.nio.ByteBuffer.wrap(place).getLong(Long.BYTES));
        }
      }
      return revisions;
    }

    /** Returns the versions that must remain after a complete pass. */
    Map<Bytes, List<Version>> kept(Part part) {
      Map<Bytes, List<Version>> all = new TreeMap<>();
      part.model
          .history()
          .keySet()
          .forEach(key -> all.put(key, part.model.kept(key, store.featureLevel())));
      all.values().removeIf(List::isEmpty);
      return all;
    }

    /** Runs a whole pass for a safe point at which there may be a change. */
    void collectAtLastRevision(Part part) {
      if (part.model.gcSafePoint() < part.model.lastRevision()) {
        store.learnFeatureLevel();
        raise(part, part.model.lastRevision());
        part.pass = Optional.empty();
        part.region.clean().ifPresent(pass -> {
          while (!step(pass, part.region, 1 + random.nextInt(20))) {}
          assertThat(stored(part)).isEqualTo(kept(part));
        });
      }
    }

    /**
     * Raises all GC safe points to the maximum, removes all old versions, and checks that nothing
     * else is left.
     */
    void settle() {
      for (Part part : parts) {
        if (part.model.lastRevision() == 0) {
          continue;
        }
        if (random.nextBoolean()) {
          collectAtLastRevision(part);
        }
        raise(part, Long.MAX_VALUE);
        for (int i = 0;
            clean(part, 1 + random.nextInt(20)) || part.region.clean().isPresent();
            i++) {
          assertThat(i).as("steps").isLessThan(100_000);
        }
        checkReads(part);
        Map<Bytes, List<Version>> expected = kept(part);
        assertThat(stored(part)).isEqualTo(expected);
        count(part);
        assertThat(part.region.counters()).isPresent();
        store.checkCounters(part.region);
        HeadIndex heads = store.store().database().heads();
        if (heads != null) {
          List<Bytes> collected = part.model.history().keySet().stream()
              .filter(key -> !expected.containsKey(key))
              .toList();
          assertThat(heads.getAll(collected))
              .as("heads of collected keys")
              .allMatch(Objects::isNull);
        }
        assertThat(indexedRevisions(part))
            .allMatch(recorded -> recorded >= part.model.gcSafePoint());
        assertThat(store.store().changesWholeAbove(part.region.descriptor().id()))
            .hasValue(part.model.gcSafePoint() - 1);
      }
    }
  }

  @Seeds(600)
  void readableVersionsStayAndOthersAreCollected(long seed) throws Exception {
    World world = new World(seed, seed % 2 == 0 ? cached : uncached);
    play(world, 40);
    finish(world);
  }

  @Seeds(25)
  void dataOfAnOlderBuildIsConvertedWhileItChanges(long seed) throws Exception {
    SharedStoreConfig config = new SharedStoreConfig(seed % 2 == 0 ? 0 : 1 << 20)
        .withLayout(seed % 3 == 0 ? TestStore.SMALL_LIMITS : LayoutLimits.DEFAULT);
    try (TestStore store =
        new TestStore(Files.createTempDirectory(directory, "older"), config, FeatureLevels.FIRST)) {
      World world = new World(seed, store);
      play(world, 30);
      store.raiseFeatureLevel(
          world.random.nextInt(FeatureLevels.HEAD_INDEX, FeatureLevels.VERSIONS_IN_PLACE));
      play(world, world.random.nextInt(40));
      world.markHotKey();
      store.raiseFeatureLevel(FeatureLevels.of(seed, FeatureLevels.VERSIONS_IN_PLACE));
      play(world, 60);
      store.reopen();
      world.restart();
      for (Part part : world.parts) {
        TestStore.index(part.region);
        assertThat(part.region.indexHeads()).isEmpty();
      }
      finish(world);
      // Only the newest versions are left.
      List<KeyVersion> left = TestStore.versions(store.store(), KeyRange.ALL);
      assertThat(store.records(StoreDatabase.DATA))
          .hasSameSizeAs(left.stream()
              .filter(one -> !config.layout().fitsInPlace(one.version()))
              .toList());
      assertThat(store.records(StoreDatabase.SIZES))
          .hasSameSizeAs(left.stream()
              .filter(one -> one.version().value().length() >= config.layout().blobBytes())
              .toList());
    }
  }

  private static void play(World world, int steps) throws Exception {
    Random random = world.random;
    for (int i = 0; i < steps; i++) {
      Part part = world.parts.get(random.nextInt(world.parts.size()));
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3 -> world.write(part, 1 + random.nextInt(4));
        case 4 -> world.raise(part, random.nextInt((int) world.revision + 3));
        case 5, 6, 7 -> world.clean(part, 1 + random.nextInt(4));
        case 8 -> {
          if (world.parts.size() < 4) {
            world.split(part);
          }
        }
        case 13, 14, 15 -> world.index(part);
        case 9 -> world.restart();
        case 12 -> world.join(part);
        case 10 -> {
          if (random.nextInt(6) == 0) {
            world.replace(part);
          } else if (random.nextInt(20) == 0) {
            world.forgetRecord(part);
          }
        }
        default -> world.checkReads(part);
      }
      if (random.nextInt(4) == 0) {
        world.count(world.parts.get(random.nextInt(world.parts.size())));
      }
      world.parts.forEach(each -> world.store.checkCounters(each.region));
    }
  }

  private static void finish(World world) {
    world.settle();
    // Garbage collection continues after further writes.
    for (Part part : List.copyOf(world.parts)) {
      world.write(part, 3);
      world.checkReads(part);
    }
    world.settle();
  }

  /**
   * The GC checkpoint in a snapshot describes the moment when it was pinned. The change index in it
   * must match, however much was removed before it was written.
   */
  @Test
  void snapshotPinnedBeforeGcContainsItsChangeIndex() throws Exception {
    World here = new World(1, cached);
    Part part = here.parts.get(0);
    for (int i = 0; i < 20; i++) {
      here.write(part, 4);
    }
    SharedStore shared = cached.store();
    // Move the entries to files that could be deleted as a whole.
    shared.database().db().compactRange(shared.database().family(StoreDatabase.CHANGES));
    RegionId id = part.region.descriptor().id();
    EtcdModel asPinned = part.model.split(part.region.descriptor());
    try (RangeSnapshot pinned = RangeSnapshot.of(shared, id);
        TestStore other = new TestStore(directory.resolve("other"), SharedStoreConfig.defaults())) {
      here.settle();
      RegionStore copy = SnapshotTransfers.fill(other, pinned);
      World there = new World(2, other);
      there.parts.clear();
      there.revision = here.revision;
      there.parts.add(new Part(copy, asPinned));
      there.settle();
    }
  }

  /** A region that was split after its last write, and then compacted as far as possible. */
  @Test
  void historyExpiresWithoutWritesAfterASplit() {
    World world = new World(2, cached);
    Part part = world.parts.get(0);
    for (int i = 0; i < 50; i++) {
      world.write(part, 20);
    }
    while (world.parts.size() == 1) {
      world.split(part);
    }
    for (Part half : world.parts) {
      world.raise(half, half.region.lastRevision());
      GcPass pass = half.region.clean().orElseThrow();
      while (!pass.step(1_000)) {}
      assertThat(pass.removed()).isPositive();
      assertThat(half.region.clean()).isEmpty();
    }
  }

  /** The number that decides about the compaction of files. */
  @Test
  void deletedDataCountsUntilFilesAreRewritten() {
    // The count is per file, so other regions must not share the files.
    try (TestStore store = new TestStore(directory.resolve("own"), SharedStoreConfig.defaults())) {
      World world = new World(1, store);
      Part part = world.parts.get(0);
      for (int i = 0; i < 50; i++) {
        world.write(part, 20);
      }
      world.raise(part, Long.MAX_VALUE);
      GcPass pass = part.region.clean().orElseThrow();
      while (!pass.step(1_000)) {}
      assertThat(pass.removed()).isPositive();
      assertThat(pass.removedInFiles()).isGreaterThanOrEqualTo(pass.removed());

      new RangeCompactor(store.store()).compact(part.region.descriptor());
      assertThat(pass.removedInFiles()).isZero();
    }
  }
}
