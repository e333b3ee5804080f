package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.proto.RefusalCode;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DedupeView;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Split;
import io.quorate.region.command.Txn;
import io.quorate.region.mvcc.Version;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/**
 * Clients send writes with idempotency keys and retry those with an unknown outcome. Attempts
 * arrive late, twice and in any order. Three replicas apply the same log: one never restarts, one
 * restarts before every entry, and one is sometimes replaced by a snapshot. The region is split and
 * merged, its GC safe point rises, and old versions are removed. Each store changes its layout at a
 * time of its own. Every replica must return the outcomes of a model that remembers everything, and
 * hold the same data.
 */
final class IdempotentWritesProperties {
  private static final RegionId REGION = new RegionId(7);
  private static final int STEPS = 60;

  @TempDir
  private Path directory;

  private final List<TestStore> stores = new ArrayList<>();

  @BeforeEach
  void open() {
    for (int i = 0; i < 3; i++) {
      stores.add(new TestStore(
          directory.resolve("store-" + i),
          SharedStoreConfig.defaults()
              .withLayout(i == 2 ? TestStore.SMALL_LIMITS : LayoutLimits.DEFAULT),
          FeatureLevels.FIRST));
    }
  }

  @AfterEach
  void close() {
    stores.forEach(TestStore::close);
  }

  /** A write of a client, whatever its outcome. */
  private static final class Write {
    final long sequence;
    final long after;
    final Command command;
    boolean repeated;

    Write(long sequence, long after, Command command) {
      this.sequence = sequence;
      this.after = after;
      this.command = command;
    }

    IdempotencyKey idempotencyKey() {
      return new IdempotencyKey(5, sequence, after, repeated).proposed(0);
    }
  }

  /** Creates new regions on the parent's store. */
  private static final class SplitRecorder implements SplitGroupSeeder {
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

  private final class World {
    final Random random;
    final Bytes prefix;
    final Commands commands;
    final List<RegionStore> replicas = new ArrayList<>();
    final List<Write> writes = new ArrayList<>();
    final Map<Long, Outcome> known = new HashMap<>();

    /** Revisions of the writes that changed something, by their sequence numbers. */
    final Map<Long, Long> changedAt = new HashMap<>();

    EtcdModel model;
    long revision = 1;
    long index = 1;
    long nextSequence = 1;
    long nextRegion = 100;

    World(long seed) {
      // On odd seeds the stores learn of an upgrade one by one.
      for (int i = 0; i < stores.size(); i++) {
        int older = i == 1 ? FeatureLevels.FIRST : FeatureLevels.HEAD_INDEX;
        stores.get(i).raiseFeatureLevel(seed % 2 == 0 ? FeatureLevels.NEWEST : older);
      }
      random = new Random(seed);
      prefix = Bytes.utf8("seed-" + seed + "/");
      commands = new Commands(random, prefix);
      for (TestStore store : stores) {
        replicas.add(store.create(REGION.value(), KeyRange.prefix(prefix)));
      }
      model = new EtcdModel(replicas.get(0).descriptor());
    }

    /** Returns a new write, or another attempt of an old one: a retry or a late message. */
    LoggedCommand draw() {
      Write write;
      if (writes.isEmpty() || random.nextInt(3) == 0) {
        long received = Math.max(0, revision - random.nextInt(8));
        write = new Write(nextSequence++, received, commands.command(revision + 1));
        writes.add(write);
      } else {
        write = writes.get(Math.max(0, writes.size() - 1 - random.nextInt(8)));
        if (random.nextBoolean()) {
          write.repeated = true;
        }
      }
      // Other regions may use any number of revisions between two attempts.
      revision += 1 + (random.nextInt(40) == 0 ? IdempotencyKey.WINDOW : random.nextInt(2));
      long writeRevision = random.nextInt(25) == 0 ? revision - random.nextInt(4) : revision;
      boolean late = write.repeated && random.nextInt(3) == 0;
      IdempotencyKey idempotencyKey =
          late ? new IdempotencyKey(5, write.sequence, write.after, false) : write.idempotencyKey();
      return new LoggedCommand(
          writeRevision,
          replicas.get(0).descriptor().epoch().version(),
          idempotencyKey,
          write.command);
    }

    Outcome expected(LoggedCommand loggedCommand) {
      if (loggedCommand.revision() <= Math.max(model.lastRevision(), model.gcSafePoint() - 1)) {
        return new Outcome.RevisionTooLow(Math.max(model.lastRevision(), model.gcSafePoint() - 1));
      }
      IdempotencyKey key = loggedCommand.idempotencyKey();
      if (key.after() < model.gcSafePoint() - 1
          || (!key.repeated() && key.after() < model.lastRevision() - IdempotencyKey.WINDOW)
          || loggedCommand.idempotencyKey().after() >= loggedCommand.revision()) {
        return new Outcome.Forgotten(model.lastRevision());
      }
      Outcome before = known.get(loggedCommand.idempotencyKey().sequence());
      if (before != null) {
        if (before instanceof Outcome.Done) {
          model.evaluated(loggedCommand.revision());
        }
        // What a write at the GC safe point has replaced may be removed.
        return changedAt.getOrDefault(key.sequence(), Long.MAX_VALUE) <= model.gcSafePoint()
            ? new Outcome.Forgotten(loggedCommand.revision())
            : before;
      }
      int versions = versions();
      Outcome outcome = model.apply(loggedCommand);
      boolean changed = versions() != versions;
      if (changed) {
        changedAt.put(key.sequence(), loggedCommand.revision());
      }
      // A command that cannot write anything needs no dedupe record.
      boolean reported = DedupeView.place(loggedCommand.command().writes()).isPresent()
          && (outcome instanceof Outcome.Done
              || (outcome instanceof Outcome.Refused refused
                  && refused.refusal().code() != RefusalCode.LEASE_NOT_FOUND));
      if (changed || (loggedCommand.idempotencyKey().repeated() && reported)) {
        known.put(loggedCommand.idempotencyKey().sequence(), outcome);
      }
      return outcome;
    }

    int versions() {
      return model.history().values().stream().mapToInt(List::size).sum();
    }

    void apply(List<LoggedCommand> batch) {
      index++;
      List<Outcome> expected = new ArrayList<>();
      List<List<Outcome>> actual = new ArrayList<>();
      for (RegionStore replica : replicas) {
        actual.add(Entries.applyAt(replica, index, batch));
      }
      for (int i = 0; i < batch.size(); i++) {
        Outcome real = actual.get(0).get(i);
        // A read in the command may name a revision that is now below the GC safe point. Then its
        // response cannot be recreated. The model predicts the loss of a write at that point.
        long sequence = batch.get(i).idempotencyKey().sequence();
        boolean lost = real instanceof Outcome.Forgotten
            && known.containsKey(sequence)
            && changedAt.getOrDefault(sequence, Long.MAX_VALUE) > model.gcSafePoint()
            && batch.get(i).command() instanceof Txn
            && model.gcSafePoint() > 0;
        expected.add(lost ? real : expected(batch.get(i)));
      }
      assertThat(actual.get(0)).as("%s", batch).isEqualTo(expected);
      assertThat(actual.get(1)).as("restarted: %s", batch).isEqualTo(expected);
      assertThat(actual.get(2)).as("from snapshots: %s", batch).isEqualTo(expected);
    }

    /** Lets one store learn of the feature level, or convert some keys. */
    void convert() {
      int store = random.nextInt(stores.size());
      if (random.nextInt(6) == 0) {
        stores.get(store).raiseFeatureLevel(FeatureLevels.NEWEST);
      }
      replicas.get(store).indexHeads().ifPresent(indexer -> indexer.step(1 + random.nextInt(14)));
    }

    void compareChecksums() {
      Set<RegionChecksum.Sum> sums = new HashSet<>();
      for (RegionStore replica : replicas) {
        try (RegionChecksum checksum = replica.sum(index, 0)) {
          sums.add(checksum.run());
          assertThat(checksum.wronglyIndexedKeys()).isEmpty();
        }
      }
      assertThat(sums).hasSize(1);
    }

    void restart(int store) {
      stores.get(store).forget();
      replicas.set(store, stores.get(store).store().open(REGION));
    }

    void raiseGcSafePoint() {
      AdvanceGcSafePoint entry =
          new AdvanceGcSafePoint(Math.max(1, revision - 6 - random.nextInt(20)));
      model.raiseGcSafePoint(
          entry.judge(model.gcSafePoint(), model.lastRevision(), Long.MAX_VALUE));
      index++;
      for (RegionStore replica : replicas) {
        replica.changes().advanceGcSafePoint(index, 1, entry);
        if (random.nextBoolean()) {
          replica.clean().ifPresent(pass -> {
            while (!pass.step(100)) {}
          });
        }
      }
    }

    void splitAndMerge() {
      Bytes at = commands.key();
      RegionEpoch epoch = replicas.get(0).descriptor().epoch();
      if (at.equals(replicas.get(0).descriptor().range().start())) {
        return;
      }
      // The new region gets the lower part. Then the remaining right part is merged into it. So the
      // dedupe records change their region twice.
      RegionId child = new RegionId(nextRegion++);
      for (int i = 0; i < replicas.size(); i++) {
        RegionStore parent = replicas.get(i);
        Split split =
            new Split(epoch, List.of(new Split.NewRegion(at, child, List.of(child.value()))));
        RegionStore left = parent
            .changes()
            .split(index + 1, 1, split, new SplitRecorder())
            .born()
            .get(0);
        long from = left.appliedIndex() + 1;
        left.changes()
            .merge(from, 1, new MergeStep.Prepare(left.descriptor().epoch(), parent.descriptor()));
        parent
            .changes()
            .merge(index + 2, 1, new MergeStep.Freeze(parent.descriptor().epoch(), child, from));
        assertThat(left.changes().merge(from + 1, 1, new MergeStep.Commit(from)))
            .isInstanceOf(Outcome.Merge.class);
        replicas.set(i, left);
      }
      index = replicas.get(0).appliedIndex();
    }
  }

  @Seeds(40)
  void writesApplyOnceAndRetriesGetTheFirstResult(long seed) throws Exception {
    World world = new World(seed);
    for (int step = 0; step < STEPS; step++) {
      world.restart(1);
      if (world.random.nextInt(12) == 0) {
        SnapshotTransfers.replace(stores.get(0), stores.get(2), world.replicas.get(2));
      }
      if (world.random.nextInt(15) == 0) {
        world.raiseGcSafePoint();
      }
      List<LoggedCommand> batch = new ArrayList<>();
      for (int i = 1 + world.random.nextInt(3); i > 0; i--) {
        batch.add(world.draw());
      }
      world.convert();
      world.apply(batch);
      world.compareChecksums();
    }
    for (Bytes key : world.commands.keys()) {
      var versions = world.model.history().getOrDefault(key, List.of());
      Version newest = versions.isEmpty() ? Version.NONE : versions.get(versions.size() - 1);
      for (RegionStore replica : world.replicas) {
        assertThat(replica.newest(key)).isEqualTo(newest.orAbsent());
      }
    }
  }

  /** Idempotency keys after a split and a merge. */
  @Seeds(15)
  void writeIsDeduplicatedAfterSplitAndMerge(long seed) {
    World world = new World(seed);
    stores.get(0).raiseFeatureLevel(FeatureLevels.NEWEST);
    Bytes key = world.commands.key();
    Put put = new Put(key, Bytes.utf8("once"), 0, true, false, false);
    IdempotencyKey idempotencyKey = new IdempotencyKey(5, 1, 1, false);
    LoggedCommand first = new LoggedCommand(3, 1, idempotencyKey, put);
    apply(world, first);
    IdempotencyKey marked = new IdempotencyKey(5, 2, 1, true);
    Command nothing =
        new Put(world.prefix.concat(Bytes.utf8("absent")), Bytes.EMPTY, 0, false, true, false);
    List<Outcome> refused = apply(world, new LoggedCommand(4, 1, marked, nothing));
    LoggedCommand created = new LoggedCommand(
        5, 1, IdempotencyKey.NONE, Put.of(world.prefix.concat(Bytes.utf8("absent")), Bytes.EMPTY));
    apply(world, created);
    world.splitAndMerge();
    long version = world.replicas.get(0).descriptor().epoch().version();
    assertThat(apply(world, new LoggedCommand(8, version, idempotencyKey, put)))
        .allSatisfy(outcome -> assertThat(((Outcome.Done) outcome).revision()).isEqualTo(3));
    assertThat(apply(
            world, new LoggedCommand(9, version, new IdempotencyKey(5, 2, 1, false), nothing)))
        .isEqualTo(refused);
    assertThat(world.replicas)
        .allSatisfy(replica -> assertThat(replica.newest(key).modRevision()).isEqualTo(3));
  }

  private static List<Outcome> apply(World world, LoggedCommand loggedCommand) {
    world.index++;
    List<Outcome> outcomes = new ArrayList<>();
    for (RegionStore replica : world.replicas) {
      outcomes.addAll(Entries.applyAt(replica, world.index, List.of(loggedCommand)));
    }
    return outcomes;
  }
}
