package io.quorate.region.command.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Result;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Regions, coordinators, readers, and a network that delays, duplicates and reorders messages.
 * Everything runs on one thread and depends on one seed. Each region has two replicas, and only one
 * of them removes old versions: their outcomes must be equal. Comments at the checks say what is
 * verified after each step and at the end.
 */
final class TransactionWorld {
  private static final int KEYS = 12;

  /** Transactions only update these, mostly with shared locks. */
  private static final List<Bytes> COUNTERS = List.of(Bytes.utf8("k00+"), Bytes.utf8("k06+"));

  /** A command that waits to be applied, in the order of revision requests. */
  private record Proposal(LoggedCommand loggedCommand, Consumer<Outcome> onResponse) {}

  /** A region with its replicas and its queue of proposals. */
  private static final class Place {
    MemoryRegion one;
    MemoryRegion other;
    final Deque<Proposal> queue = new ArrayDeque<>();

    Place(MemoryRegion one, MemoryRegion other) {
      this.one = one;
      this.other = other;
    }
  }

  /** A read with its revision and result. */
  private record Seen(KeyRange range, long revision, Map<Bytes, Long> versions) {}

  private record Resolved(KeyRange range, long revision) {}

  /** A transaction and its coordinator. */
  final class Coordinator {
    final TxnId id = new TxnId(random.nextLong(), random.nextLong());
    final long start = oracle;
    final List<ReadWriteSet.Write> writes = new ArrayList<>();
    final List<KeyRange> reads = new ArrayList<>();
    final Set<Bytes> prewritten = new HashSet<>();
    final Set<KeyRange> readLocked = new HashSet<>();
    boolean dead;
    boolean gaveUp;
    boolean committing;
    long reported;

    /** The least commit revision that its primary has reported to a reader. */
    long pushedTo;

    Bytes primary() {
      return writes.get(0).key();
    }

    List<KeyRange> spans() {
      List<KeyRange> all = new ArrayList<>(reads);
      writes.forEach(write -> all.add(KeyRange.single(write.key())));
      return all;
    }

    LockHolder lockHolder() {
      return new LockHolder(id, start, primary(), 1000);
    }

    /** Sends prewrites to all regions. The content is determined when a message is delivered. */
    void prewrite() {
      for (ReadWriteSet.Write write : writes) {
        send(() -> propose(
            write.key(),
            new Prewrite(lockHolder(), new ReadWriteSet(List.of(write), List.of()), spans()),
            outcome -> {
              if (outcome instanceof Outcome.Done) {
                prewritten.add(write.key());
              } else {
                gaveUp |= outcome instanceof Outcome.Refused;
              }
            }));
      }
      for (KeyRange range : reads) {
        send(() -> overParts(
            range,
            part -> propose(
                part.start(),
                new Prewrite(lockHolder(), new ReadWriteSet(List.of(), List.of(part)), List.of()),
                outcome -> {
                  if (outcome instanceof Outcome.Done) {
                    lockedRead(range, part);
                  } else {
                    gaveUp |= outcome instanceof Outcome.Refused;
                  }
                })));
      }
    }

    private final Map<KeyRange, List<KeyRange>> parts = new HashMap<>();

    private void lockedRead(KeyRange range, KeyRange part) {
      List<KeyRange> known = parts.computeIfAbsent(range, all -> new ArrayList<>());
      known.add(part);
      boolean whole = keysAndCounters().stream()
          .filter(range::contains)
          .allMatch(key -> known.stream().anyMatch(one -> one.contains(key)));
      if (whole) {
        readLocked.add(range);
      }
    }

    boolean isPrewritten() {
      return prewritten.size() == writes.size() && readLocked.size() == reads.size();
    }

    void commit() {
      committing = true;
      long revision = ++oracle;
      send(() -> propose(
          primary(),
          new PrimaryTxnCommand.Commit(id, primary(), revision, List.of()),
          this::onCommit));
    }

    private void onCommit(Outcome outcome) {
      if (outcome instanceof Outcome.Done done && done.result() instanceof Result.Committed at) {
        reported = at.revision();
        decided(this, reported);
        resolve(
            id,
            new ResolveLocks.Resolution(id, ResolveLocks.Fate.COMMITTED, reported, List.of()),
            spans());
      }
    }

    void giveUp() {
      send(() -> propose(
          primary(), new PrimaryTxnCommand.RollBack(id, start, primary(), List.of()), outcome -> {
            if (outcome instanceof Outcome.Done) {
              decided(this, 0);
              resolve(
                  id,
                  new ResolveLocks.Resolution(id, ResolveLocks.Fate.ROLLED_BACK, 0, List.of()),
                  spans());
            }
          }));
    }
  }

  enum Delivery {
    /** Messages keep up with the transactions. */
    FAST,
    /** Messages fall behind, so that most transactions are abandoned. */
    SLOW
  }

  private final Random random;
  private final Delivery delivery;
  private final boolean updates;
  private final TreeMap<Bytes, Place> regions = new TreeMap<>();
  private final List<Runnable> wire = new ArrayList<>();
  private final List<Coordinator> coordinators = new ArrayList<>();
  private final Map<TxnId, Coordinator> byId = new HashMap<>();
  private final Map<TxnId, Long> decisions = new HashMap<>();
  private final Map<Bytes, TreeMap<Long, Version>> history = new TreeMap<>();
  private final List<Seen> seen = new ArrayList<>();
  private final List<Resolved> resolvedRevisions = new ArrayList<>();
  private long oracle = 1;
  private int heldBack;
  private long nextRegion = 2;

  /** @param updates whether transactions also update the counters */
  TransactionWorld(long seed, Delivery delivery, boolean updates) {
    this.updates = updates;
    random = new Random(seed);
    this.delivery = delivery;
    regions.put(
        Bytes.EMPTY,
        new Place(
            new MemoryRegion(MemoryRegion.regionDescriptor(1, KeyRange.ALL, 1)),
            new MemoryRegion(MemoryRegion.regionDescriptor(1, KeyRange.ALL, 1))));
    split();
  }

  static List<Bytes> keys() {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8(String.format(Locale.ROOT, "k%02d", i)));
    }
    return keys;
  }

  private static List<Bytes> keysAndCounters() {
    return Stream.concat(keys().stream(), COUNTERS.stream()).toList();
  }

  /** Returns how often a committed update had to wait for another one. */
  int heldBack() {
    return heldBack;
  }

  int committed() {
    return (int) decisions.values().stream().filter(revision -> revision > 0).count();
  }

  // ------------------------------------------------------------------ steps

  void step() {
    if (delivery == Delivery.FAST) {
      coordinate();
      deliver();
      applyOne();
    }
    switch (random.nextInt(20)) {
      case 0 -> begin();
      case 1, 2, 3, 4 -> coordinate();
      case 5, 6, 7, 8, 9 -> deliver();
      case 10, 11, 12, 13 -> applyOne();
      case 14 -> plainWrite();
      case 15 -> onLockConflict();
      case 16 -> read();
      case 17 -> resolveRevision();
      case 18 -> {
        if (random.nextInt(4) == 0) {
          raiseGcSafePoint();
        }
      }
      default -> {
        if (random.nextInt(3) == 0) {
          reshape();
        }
      }
    }
  }

  private void begin() {
    Coordinator one = new Coordinator();
    List<Bytes> all = new ArrayList<>(keys());
    java.util.Collections.shuffle(all, random);
    int writes = 1 + random.nextInt(3);
    for (int i = 0; i < writes; i++) {
      // Assume that a deleted key exists at the start revision. The rules do not depend on it.
      boolean delete = random.nextInt(4) == 0;
      one.writes.add(new ReadWriteSet.Write(
          all.get(i),
          new WriteLock.Intent(i, delete, 0, delete ? Bytes.EMPTY : Bytes.utf8("t" + one.id))));
    }
    for (Bytes counter : COUNTERS) {
      if (updates && random.nextInt(3) > 0) {
        one.writes.add(update(counter, one.writes.size()));
      }
    }
    if (random.nextBoolean()) {
      Bytes from = all.get(writes);
      one.reads.add(
          random.nextBoolean() ? KeyRange.single(from) : new KeyRange(from, Bytes.utf8("k99")));
    }
    coordinators.add(one);
    byId.put(one.id, one);
    one.prewrite();
  }

  private ReadWriteSet.Write update(Bytes counter, int sub) {
    NumberChange change = switch (random.nextInt(12)) {
      case 0 -> new NumberChange(NumberChange.Kind.MIN, random.nextInt(50));
      case 1 -> new NumberChange(NumberChange.Kind.MAX, random.nextInt(50));
      case 2 -> new NumberChange(NumberChange.Kind.ADD, Long.MAX_VALUE / 2);
      default -> new NumberChange(NumberChange.Kind.ADD, random.nextInt(20) - 5);
    };
    return new ReadWriteSet.Write(
        counter,
        new WriteLock.Intent(sub, false, 0, Bytes.EMPTY, 0, true),
        Optional.of(change),
        /* keepsLease= */ false,
        /* shared= */ random.nextInt(10) > 0);
  }

  private void coordinate() {
    if (coordinators.isEmpty()) {
      return;
    }
    Coordinator one = coordinators.get(random.nextInt(coordinators.size()));
    if (one.dead || one.reported > 0) {
      return;
    }
    if (random.nextInt(30) == 0) {
      one.dead = true;
    } else if (one.committing) {
      // There was no response, or the commit revision was too low. Send the commit again.
      if (!decisions.containsKey(one.id)) {
        one.commit();
      }
    } else if (one.isPrewritten()) {
      one.commit();
    } else if (one.gaveUp) {
      one.giveUp();
    } else if (random.nextInt(4) == 0) {
      one.prewrite();
    }
  }

  private void send(Runnable message) {
    wire.add(message);
  }

  /** Delivers any message, in any order. Some messages are delivered again later. */
  private void deliver() {
    if (!wire.isEmpty()) {
      int at = random.nextInt(wire.size());
      Runnable message = random.nextInt(6) == 0 ? wire.get(at) : wire.remove(at);
      message.run();
    }
  }

  private void plainWrite() {
    List<Bytes> all = keys();
    Bytes key = all.get(random.nextInt(all.size()));
    Place place = at(key);
    if (random.nextInt(5) == 0) {
      KeyRange range = new KeyRange(key, all.get(random.nextInt(all.size())))
          .intersect(place.one.descriptor().range());
      propose(key, new DeleteRange(range, false), outcome -> {});
    } else if (random.nextInt(3) == 0) {
      long start = oracle;
      ReadWriteSet what = new ReadWriteSet(
          List.of(new ReadWriteSet.Write(
              key, new WriteLock.Intent(0, false, 0, Bytes.utf8("o" + start)))),
          List.of(KeyRange.single(key)));
      send(() -> propose(
          key,
          new OnePhaseCommit(new TxnId(start, random.nextLong()), start, what),
          outcome -> {}));
    } else {
      propose(key, Put.of(key, Bytes.utf8("p")), outcome -> {});
    }
  }

  /** A client finds a lock and handles it: as a reader, or because the lock is too old. */
  private void onLockConflict() {
    Place place = anyPlace();
    List<Lock> locks = new ArrayList<>(place.one.locks().writes(KeyRange.ALL, 100));
    locks.addAll(place.one.locks().allReads());
    if (!locks.isEmpty()) {
      Lock lock = locks.get(random.nextInt(locks.size()));
      boolean push = random.nextBoolean();
      send(() -> request(lock, push));
    }
  }

  private void request(Lock lock, boolean push) {
    Bytes primary = lock.lockHolder().primary();
    Coordinator owner = byId.get(lock.txn());
    Command query = push
        ? new PrimaryTxnCommand.Push(lock.txn(), primary, oracle)
        : new PrimaryTxnCommand.Abandon(lock.txn(), lock.lockHolder().start(), primary);
    propose(primary, query, outcome -> {
      if (!(outcome instanceof Outcome.Done done)
          || !(done.result() instanceof Result.TxnState state)) {
        return;
      }
      ResolveLocks.Fate decision = switch (state.kind()) {
        case COMMITTED -> ResolveLocks.Fate.COMMITTED;
        case ROLLED_BACK -> ResolveLocks.Fate.ROLLED_BACK;
        case LIVE -> ResolveLocks.Fate.PUSHED;
        case ABSENT -> null;
      };
      if (decision == null) {
        return;
      }
      if (state.kind() == Result.TxnState.Kind.ROLLED_BACK) {
        decided(owner, 0);
      } else if (decision == ResolveLocks.Fate.PUSHED && owner != null) {
        owner.pushedTo = Math.max(owner.pushedTo, state.revision());
      }
      resolve(
          lock.txn(),
          new ResolveLocks.Resolution(lock.txn(), decision, state.revision(), List.of()),
          owner == null ? List.of(lock.range()) : owner.spans());
    });
  }

  private void resolve(TxnId txn, ResolveLocks.Resolution resolution, List<KeyRange> spans) {
    for (KeyRange span : spans) {
      send(() -> overParts(
          span,
          part -> propose(
              part.start(),
              new ResolveLocks(List.of(new ResolveLocks.Resolution(
                  txn, resolution.fate(), resolution.revision(), List.of(part)))),
              outcome -> assertThat(outcome)
                  .as("what is decided can be carried out: " + resolution)
                  .isNotInstanceOf(Outcome.Refused.class))));
    }
  }

  /**
   * Reads like a leader: no command in flight may get a revision up to that of the read, and no
   * lock may commit up to it.
   */
  private void read() {
    Place place = anyPlace();
    long revision = random.nextBoolean() ? oracle : 1 + random.nextLong(oracle);
    boolean inFlight = place.queue.stream()
        .anyMatch(one ->
            one.loggedCommand().revision() > 0 && one.loggedCommand().revision() <= revision);
    KeyRange range = place.one.descriptor().range();
    if (inFlight || revision < place.one.gcSafePoint()) {
      return;
    }
    List<TxnId> past = coordinators.stream()
        .filter(one -> one.pushedTo > revision)
        .map(one -> one.id)
        .toList();
    if (LockConflicts.ofRead(place.one.locks(), List.of(range), revision, past).isPresent()) {
      return;
    }
    Map<Bytes, Long> versions = new TreeMap<>();
    for (Bytes key : keysAndCounters()) {
      if (range.contains(key)) {
        versions.put(key, place.one.at(key, revision).orAbsent().modRevision());
      }
    }
    seen.add(new Seen(range, revision, versions));
  }

  private void resolveRevision() {
    Place place = anyPlace();
    long inFlight = place.queue.stream()
        .mapToLong(one -> one.loggedCommand().revision())
        .filter(revision -> revision > 0)
        .min()
        .orElse(Long.MAX_VALUE);
    long lowest = Math.min(inFlight, place.one.locks().lowestCommit());
    resolvedRevisions.add(
        new Resolved(place.one.descriptor().range(), Math.min(oracle, lowest - 1)));
  }

  private void raiseGcSafePoint() {
    Place place = anyPlace();
    for (MemoryRegion replica : List.of(place.one, place.other)) {
      replica.raiseGcSafePoint(new AdvanceGcSafePoint(oracle - oracle % 7)
          .judge(replica.gcSafePoint(), replica.lastRevision(), replica.locks().lowestCommit()));
    }
    place.one.clean();
  }

  private void reshape() {
    if (regions.size() > 1 && random.nextBoolean()) {
      merge();
    } else if (regions.size() < 5) {
      split();
    }
  }

  private void split() {
    Bytes splitKey = keys().get(1 + random.nextInt(KEYS - 1));
    Place whole = at(splitKey);
    KeyRange range = whole.one.descriptor().range();
    if (range.start().equals(splitKey)) {
      return;
    }
    drain(whole);
    long version = whole.one.descriptor().epoch().version() + 1;
    var low =
        MemoryRegion.regionDescriptor(nextRegion++, new KeyRange(range.start(), splitKey), version);
    var high = MemoryRegion.regionDescriptor(
        whole.one.descriptor().id().value(), new KeyRange(splitKey, range.end()), version);
    regions.put(range.start(), new Place(whole.one.part(low), whole.other.part(low)));
    regions.put(splitKey, new Place(whole.one.part(high), whole.other.part(high)));
  }

  private void merge() {
    List<Bytes> starts = new ArrayList<>(regions.keySet());
    int at = random.nextInt(starts.size() - 1);
    Place left = at(starts.get(at));
    Place right = at(starts.get(at + 1));
    drain(left);
    drain(right);
    long version = Math.max(
            left.one.descriptor().epoch().version(),
            right.one.descriptor().epoch().version())
        + 1;
    var whole = MemoryRegion.regionDescriptor(
        left.one.descriptor().id().value(),
        new KeyRange(
            left.one.descriptor().range().start(),
            right.one.descriptor().range().end()),
        version);
    regions.remove(starts.get(at + 1));
    regions.put(
        starts.get(at),
        new Place(
            MemoryRegion.union(whole, left.one, right.one),
            MemoryRegion.union(whole, left.other, right.other)));
  }

  /** Applies some of the proposals. The others have an old epoch and are rejected. */
  private void drain(Place place) {
    while (!place.queue.isEmpty() && random.nextBoolean()) {
      apply(place);
    }
    place.queue.forEach(
        lost -> lost.onResponse().accept(new Outcome.EpochMismatch(place.one.descriptor())));
    place.queue.clear();
  }

  // ------------------------------------------------------------------ regions

  private Place at(Bytes key) {
    return regions.floorEntry(key).getValue();
  }

  private Place anyPlace() {
    List<Place> all = new ArrayList<>(regions.values());
    return all.get(random.nextInt(all.size()));
  }

  private void overParts(KeyRange range, Consumer<KeyRange> each) {
    for (Place place : List.copyOf(regions.values())) {
      KeyRange part = range.intersect(place.one.descriptor().range());
      if (!part.isEmpty() && place.one.descriptor().range().overlaps(range)) {
        each.accept(part);
      }
    }
  }

  private void propose(Bytes key, Command command, Consumer<Outcome> onResponse) {
    Place place = at(key);
    long revision = 0;
    if (LoggedCommand.needsRevision(command)) {
      revision = ++oracle;
    }
    long version = place.one.descriptor().epoch().version();
    place.queue.add(new Proposal(
        new LoggedCommand(revision, version, IdempotencyKey.NONE, command), onResponse));
  }

  private void applyOne() {
    Place place = anyPlace();
    if (!place.queue.isEmpty()) {
      apply(place);
    }
  }

  private void apply(Place place) {
    Proposal next = place.queue.remove();
    // Encode and decode it, as the log does.
    LoggedCommand loggedCommand = LogCodec.decode(LogCodec.encode(
            LogCommands.of(place.one.descriptor().epoch(), List.of(next.loggedCommand()))))
        .commands()
        .get(0);
    List<Mutation> written = new ArrayList<>();
    Outcome outcome = place.one.apply(loggedCommand, written);
    assertThat(place.other.apply(loggedCommand, new ArrayList<>()))
        .as("replicas judge alike: " + loggedCommand)
        .isEqualTo(outcome);
    assertThat(outcome)
        .as("the order of asks is the order of revisions: " + loggedCommand)
        .isNotInstanceOf(Outcome.RevisionTooLow.class);
    for (Mutation mutation : written) {
      record(mutation);
    }
    heldBack +=
        place.one.locks().writes(KeyRange.ALL, 1, WriteLock::isCommittedUpdate).size();
    next.onResponse().accept(outcome);
  }

  private void record(Mutation mutation) {
    long revision = mutation.version().modRevision();
    TreeMap<Long, Version> versions =
        history.computeIfAbsent(mutation.key(), key -> new TreeMap<>());
    if (!versions.isEmpty()) {
      assertThat(revision).as("versions come in order").isGreaterThan(versions.lastKey());
    }
    versions.put(revision, mutation.version());
    for (Resolved resolvedRevision : resolvedRevisions) {
      if (resolvedRevision.range().contains(mutation.key())) {
        assertThat(revision)
            .as("nothing comes that was promised not to: " + mutation + " after "
                + resolvedRevision)
            .isGreaterThan(resolvedRevision.revision());
      }
    }
  }

  private void decided(@Nullable Coordinator one, long revision) {
    if (one != null) {
      Long before = decisions.putIfAbsent(one.id, revision);
      assertThat(before == null || before == revision)
          .as("a transaction has one fate: " + before + " and " + revision)
          .isTrue();
    }
  }

  // ------------------------------------------------------------------ the end

  /**
   * Stops the coordinators, delivers all messages, however late, and lets other clients resolve the
   * locks.
   */
  void settle() {
    coordinators.forEach(one -> one.dead = true);
    for (int round = 0; round < 3; round++) {
      while (!wire.isEmpty()
          || regions.values().stream().anyMatch(place -> !place.queue.isEmpty())) {
        List<Runnable> late = new ArrayList<>(wire);
        wire.clear();
        late.forEach(Runnable::run);
        regions.values().forEach(place -> {
          while (!place.queue.isEmpty()) {
            apply(place);
          }
        });
      }
      regions.values().forEach(place -> {
        List<Lock> locks = new ArrayList<>(place.one.locks().writes(KeyRange.ALL, 1000));
        locks.addAll(place.one.locks().allReads());
        locks.forEach(lock -> send(() -> request(lock, false)));
      });
    }
  }

  void check() {
    for (Place place : regions.values()) {
      assertThat(place.one.locks().isEmpty()).as("no lock is left").isTrue();
      assertThat(place.one.locks().lowestCommit()).isEqualTo(Long.MAX_VALUE);
    }
    for (Coordinator one : coordinators) {
      checkWhole(one, decisions.getOrDefault(one.id, 0L));
    }
    COUNTERS.forEach(this::checkCounter);
    for (Seen one : seen) {
      one.versions()
          .forEach((key, version) -> assertThat(shown(key, one.revision()))
              .as("what was read of " + key + " at " + one.revision() + " stays so")
              .isEqualTo(version));
    }
  }

  /** Checks that each committed update, and no other, has changed the version before its own. */
  private void checkCounter(Bytes counter) {
    TreeMap<Long, NumberChange> committed = new TreeMap<>();
    for (Coordinator one : coordinators) {
      long revision = decisions.getOrDefault(one.id, 0L);
      one.writes.stream()
          .filter(write -> revision > 0 && write.key().equals(counter))
          .forEach(write -> committed.put(revision, write.update().orElseThrow()));
    }
    Optional<Bytes> before = Optional.empty();
    for (Version version : history.getOrDefault(counter, new TreeMap<>()).values()) {
      if (version.isLive()) {
        NumberChange change = Objects.requireNonNull(committed.remove(version.modRevision()));
        assertThat(version.value())
            .isEqualTo(NumberChange.format(change.applyTo(before).orElseThrow()));
      }
      before = version.liveValue();
    }
    assertThat(committed).as("updates without a version").isEmpty();
  }

  private long shown(Bytes key, long revision) {
    TreeMap<Long, Version> versions = history.getOrDefault(key, new TreeMap<>());
    Map.Entry<Long, Version> found = versions.floorEntry(revision);
    return found == null ? 0 : found.getValue().orAbsent().modRevision();
  }

  /**
   * Checks that all or none of the transaction's writes are visible, and that nothing it read or
   * wrote changed between its start and its commit.
   */
  private void checkWhole(Coordinator one, long committed) {
    for (ReadWriteSet.Write write : one.writes) {
      if (write.update().isPresent()) {
        continue;
      }
      TreeMap<Long, Version> versions = history.getOrDefault(write.key(), new TreeMap<>());
      Bytes value = Bytes.utf8("t" + one.id);
      boolean own =
          versions.values().stream().anyMatch(version -> version.value().equals(value));
      if (committed == 0) {
        assertThat(own).as("a transaction that was rolled back wrote nothing").isFalse();
      } else {
        if (!write.intent().delete()) {
          Version version = versions.getOrDefault(committed, Version.NONE);
          assertThat(version.value()).as(one.id + " wrote " + write.key()).isEqualTo(value);
          assertThat(version.sub()).isEqualTo(write.intent().sub());
        }
        Long before = versions.lowerKey(committed);
        assertThat(before == null || before <= one.start).as("no lost update").isTrue();
      }
    }
    if (committed > 0) {
      for (KeyRange range : one.reads) {
        history.forEach((key, versions) -> {
          Long before = versions.lowerKey(committed);
          if (range.contains(key) && before != null) {
            assertThat(before)
                .as("nothing read was written meanwhile")
                .isLessThanOrEqualTo(one.start);
          }
        });
      }
    }
  }
}
