package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.Entries;
import io.quorate.region.storage.RegionChecksum;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.rocksdb.WriteBatch;

/**
 * The committed log of one region in a {@link MoveSimulation}. A reference replica applies each
 * entry at once. It never moves, crashes or collects garbage, and defines the state at each index.
 * Not thread-safe.
 */
final class ModelLog {
  /** @param members present if the entry changes the membership */
  record Entry(LogEntry logged, Optional<Membership> members) {}

  /** What all replicas have in common at one index. */
  private record State(
      RegionDescriptor descriptor,
      long lastRevision,
      MergeState merges,
      List<WriteLock> locks,
      List<Version> newest,
      RegionChecksum.Sum sum) {}

  final RegionStore reference;
  private final List<Bytes> keys;
  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private final NavigableMap<Long, State> states = new TreeMap<>();

  /** The last index in the durable log of each replica. */
  final Map<ReplicaId, Long> received = new HashMap<>();

  private final Map<ReplicaId, Long> removedAt = new HashMap<>();

  /** A replica whose log ends below this index needs a snapshot. */
  long truncated;

  long term;

  /** @param keys those that the simulation writes */
  ModelLog(RegionStore reference, List<Bytes> keys) {
    this.reference = reference;
    this.keys = keys;
    this.truncated = reference.appliedIndex();
    this.term = reference.appliedTerm();
    states.put(truncated, stateOf(reference));
  }

  RegionDescriptor descriptor() {
    return reference.descriptor();
  }

  long lastIndex() {
    return states.lastKey();
  }

  /** Returns the last index that a leader sends to the replica. */
  long lastIndexFor(ReplicaId replica) {
    return removedAt.getOrDefault(replica, lastIndex());
  }

  Entry entry(long index) {
    return Objects.requireNonNull(entries.get(index));
  }

  List<ReplicaId> members(PeerRole... roles) {
    return descriptor().peers().stream()
        .filter(peer -> List.of(roles).contains(peer.role()))
        .map(peer -> new ReplicaId(peer.store().value(), peer.replica()))
        .toList();
  }

  List<ReplicaId> members() {
    return members(PeerRole.values());
  }

  /** Commits commands. Their hints are in the log, but the reference does not use them. */
  void write(List<LoggedCommand> commands, HeadHints hints) {
    LogCommands plain = LogCommands.of(descriptor().epoch(), commands);
    Entries.apply(reference, Entries.at(reference, lastIndex() + 1, term, commands));
    add(LogCodec.encodeHinted(new HintedCommands(plain, hints.encode(commands))), Optional.empty());
  }

  void advance(AdvanceGcSafePoint safePoint) {
    reference.changes().advanceGcSafePoint(lastIndex() + 1, term, safePoint);
    add(ControlCodec.encode(safePoint), Optional.empty());
  }

  void merge(MergeStep step) {
    assertThat(reference.changes().merge(lastIndex() + 1, term, step))
        .isInstanceOf(Outcome.Merge.class);
    add(ControlCodec.encode(step), Optional.empty());
  }

  /** Commits a split, and returns the logs of the new regions; none if it is refused. */
  List<ModelLog> split(Split split) {
    SplitGroupSeeder seeder = new NoLogs(descriptor().peers().get(0).store());
    List<RegionStore> children =
        reference.changes().split(lastIndex() + 1, term, split, seeder).born();
    add(ControlCodec.encode(split), Optional.empty());
    return children.stream().map(child -> new ModelLog(child, keys)).toList();
  }

  void change(Membership next) {
    List<ReplicaId> removed = new ArrayList<>(members());
    reference.changes().follow(lastIndex() + 1, term, next);
    add(new byte[0], Optional.of(next));
    removed.removeAll(members());
    removed.forEach(replica -> removedAt.put(replica, lastIndex()));
  }

  private void add(byte[] data, Optional<Membership> members) {
    long index = lastIndex() + 1;
    entries.put(index, new Entry(new LogEntry(index, term, Bytes.wrap(data)), members));
    states.put(index, stateOf(reference));
  }

  /** Compares a replica with the reference at its applied index, and its indexes with its data. */
  void check(ReplicaId id, RegionStore replica) {
    String name = id + " of " + replica.descriptor() + " at index " + replica.appliedIndex();
    assertThat(stateOf(replica))
        .as("EqualsTheReference: %s", name)
        .isEqualTo(states.get(replica.appliedIndex()));
    try (RegionChecksum scan = replica.sum(0, 0)) {
      scan.run();
      assertThat(scan.wronglyIndexedKeys()).as("HeadsAreExact: %s", name).isEmpty();
      assertThat(scan.wrongCounters()).as("CountersAreExact: %s", name).isEmpty();
    }
    checkChanges(name, replica, replica.gcSafePoint());
    checkChanges(name, replica, (replica.gcSafePoint() + replica.lastRevision() + 1) / 2);
  }

  /** Checks that a watch finds every later version in the change index, if it relies on that. */
  private static void checkChanges(String name, RegionStore replica, long revision) {
    ChangeRevision after = ChangeRevision.endOf(revision);
    KeyRange range = replica.descriptor().range();
    replica.changeReader().changes(after, replica.lastRevision()).ifPresent(index -> {
      try (index) {
        assertThat(Stream.generate(index::next)
                .takeWhile(Objects::nonNull)
                .filter(change -> range.contains(change.key()))
                .toList())
            .as("ChangesAreComplete after %s: %s", revision, name)
            .isEqualTo(replica
                .changeReader()
                .scanAll(range, after, replica.lastRevision(), Integer.MAX_VALUE)
                .changes());
      }
    });
  }

  /** Reads through the caches, which thereby get what a later owner of the range must not see. */
  private State stateOf(RegionStore replica) {
    KeyRange range = replica.descriptor().range();
    try (RegionChecksum checksum = replica.sum(0, 0)) {
      return new State(
          replica.descriptor(),
          replica.lastRevision(),
          replica.mergeState(),
          List.copyOf(replica.locks().writes(range, Integer.MAX_VALUE)),
          keys.stream().filter(range::contains).map(replica::newest).toList(),
          checksum.run());
    }
  }

  private record NoLogs(StoreId self) implements SplitGroupSeeder {
    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {}
  }
}
