package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RevisionFilter;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of an interactive transaction, with its reads and writes so far. Owned by the
 * transaction function. Thread-safe.
 */
final class LiveTransaction implements Transaction {
  private final StartReads reads;
  private final Predicate<Bytes> latched;
  private final OwnWrites own = new OwnWrites();

  @GuardedBy("this")
  private final Map<Bytes, KeyWrite> changes = new LinkedHashMap<>();

  /**
   * Updates, and puts that keep a deadline, of keys that the transaction does not know, in their
   * order.
   */
  private final NavigableMap<Bytes, List<TxnOp>> updates = new TreeMap<>();

  private final Set<KeyRange> readSet = new LinkedHashSet<>();

  /** Ranges of partial reads that are in progress or have failed. They count as completely read. */
  @GuardedBy("this")
  private final List<KeyRange> unfinished = new ArrayList<>();
  /** Ranges whose keys are completely contained in {@link #state}. */
  private final Set<KeyRange> seen = new LinkedHashSet<>();

  private final StartState state = new StartState();

  /** Fails if a required condition does not hold at the start revision. */
  @GuardedBy("this")
  private CompletableFuture<Void> conditions = CompletableFuture.allOf();

  @GuardedBy("this")
  private boolean over;

  /** @param latched tests whether another transaction of this client is about to write a key */
  LiveTransaction(StartReads reads, Predicate<Bytes> latched) {
    this.reads = reads;
    this.latched = latched;
  }

  /** Returns the conflict at a key whose latch another transaction has. */
  static Conflict latched(Bytes key) {
    return new Conflict("another transaction of this client writes key " + key, List.of(), key);
  }

  @Override
  public long start() {
    return reads.start();
  }

  @Override
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    RefusedException missing = missing(key);
    if (missing != null) {
      return CompletableFuture.failedFuture(missing);
    }
    synchronized (this) {
      checkOpen();
      if (own.wrote(key)) {
        return CompletableFuture.completedFuture(own.find(key));
      }
      readSet.add(KeyRange.single(key));
    }
    return latched.test(key)
        ? CompletableFuture.failedFuture(new ConflictException(latched(key)))
        : read(key);
  }

  /** Reads a key at the start revision, and evaluates its updates. */
  private CompletableFuture<Optional<KeyValue>> read(Bytes key) {
    return reads.at(KeyRange.single(key), RangeOptions.DEFAULT.withoutCount()).thenApply(found -> {
      record(KeyRange.single(key), found, RangeOptions.DEFAULT);
      return evaluate(key, found.kvs().stream().findFirst());
    });
  }

  /** Turns the updates of a key into a put, and returns the key after them. */
  private synchronized Optional<KeyValue> evaluate(Bytes key, Optional<KeyValue> before) {
    List<TxnOp> pending = updates.get(key);
    if (pending == null) {
      return before;
    }
    putAfter(key, pending, before, /* timeContinues= */ true, /* keepLease= */ true);
    return own.find(key);
  }

  /**
   * Puts the result of updates. The time to live continues only if all writes of the key in this
   * transaction keep it.
   */
  @GuardedBy("this")
  private void putAfter(
      Bytes key,
      List<TxnOp> writes,
      Optional<KeyValue> before,
      boolean timeContinues,
      boolean keepLease) {
    Optional<KeyValue> after = before;
    for (TxnOp write : writes) {
      after = Optional.of(
          write instanceof TxnOp.Put put
              ? TxnRules.successor(key, put.value(), after, put.options(), 0)
              : TxnRules.updated((TxnOp.Update) write, after, 0));
    }
    KeyValue kv = after.orElseThrow();
    put(
        new KeyValue(key, kv.value(), 0, 0, 0, kv.lease(), kv.ttlMillis()),
        timeContinues && before.isPresent() && writes.stream().allMatch(TxnRules::keepsDeadline),
        keepLease);
  }

  @Override
  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    if (options.revision() > 0) {
      return CompletableFuture.failedFuture(new IllegalArgumentException(
          "a transaction reads only at its start revision: use a snapshot for other revisions"));
    }
    if (PartialRead.suits(range, options)) {
      return readPart(range, options);
    }
    boolean touched;
    synchronized (this) {
      checkOpen();
      if (!range.isEmpty()) {
        readSet.add(range);
      }
      touched = own.touch(range) || !updatedIn(range).isEmpty();
    }
    if (!touched) {
      return reads.at(range, options).thenApply(found -> {
        record(range, found, options);
        return found;
      });
    }
    return reads.whole(range, /* values= */ true).thenApply(below -> {
      record(range, new RangeResult(start(), below, false, 0), RangeOptions.DEFAULT);
      synchronized (this) {
        evaluateAll(range, below);
        return RangeSelection.of(own.over(range, below), options, start());
      }
    });
  }

  private CompletableFuture<RangeResult> readPart(KeyRange range, RangeOptions options) {
    List<Bytes> updated;
    synchronized (this) {
      checkOpen();
      unfinished.add(range);
      updated = updatedIn(range);
      updated.forEach(key -> readSet.add(KeyRange.single(key)));
    }
    return ParallelReads.of(updated, this::read).thenCompose(evaluated -> {
      PartialRead part = partialRead(range, options);
      return reads
          .at(range, part.storedOptions())
          .thenCombine(
              ParallelReads.of(part.keysToCheck(), reads::withoutValue),
              (stored, replaced) -> finishPart(range, part.merge(stored, replaced.size())));
    });
  }

  private synchronized PartialRead partialRead(KeyRange range, RangeOptions options) {
    return new PartialRead(range, options, own.copyOf(range));
  }

  private synchronized RangeResult finishPart(KeyRange range, PartialRead.Merged merged) {
    unfinished.remove(range);
    readSet.add(merged.dependsOn());
    return merged.result();
  }

  private synchronized List<Bytes> updatedIn(KeyRange range) {
    return updates.tailMap(range.start()).keySet().stream()
        .takeWhile(range::contains)
        .toList();
  }

  private synchronized void evaluateAll(KeyRange range, List<KeyValue> below) {
    Map<Bytes, KeyValue> stored = new HashMap<>();
    below.forEach(kv -> stored.put(kv.key(), kv));
    for (Bytes key : updatedIn(range)) {
      evaluate(key, Optional.ofNullable(stored.get(key)));
    }
  }

  private synchronized void record(KeyRange range, RangeResult found, RangeOptions options) {
    if (!found.more() && !options.countOnly() && options.filter().equals(RevisionFilter.NONE)) {
      seen.add(range);
      state.add(found.kvs(), /* whole= */ true);
    }
  }

  @Override
  public void put(Bytes key, Bytes value, long lease) {
    write(TxnOp.put(key, value, PutOptions.DEFAULT.withLease(lease)));
  }

  @Override
  public synchronized void write(TxnOp operation) {
    checkOpen();
    Optional<RefusedException> invalid = TxnRules.checkOperation(operation);
    if (invalid.isPresent()) {
      throw invalid.get();
    }
    if (operation instanceof TxnOp.Put put
        && !put.options().previous()
        && !put.options().requiresKey()) {
      if (put.options().keepDeadline()) {
        update(put.key(), put);
      } else {
        put(
            new KeyValue(
                put.key(),
                put.value(),
                0,
                0,
                0,
                put.options().lease(),
                put.options().ttlMillis()),
            /* keepDeadline= */ false,
            /* keepLease= */ false);
      }
    } else if (operation instanceof TxnOp.Update update) {
      update(update.key(), update);
    } else if (operation instanceof TxnOp.Append append) {
      change(KeyWrite.append(append, start(), reads.requests().newId(), 0));
    } else {
      throw new IllegalArgumentException(
          "only a plain put, an update or an append can be added to a transaction");
    }
  }

  @GuardedBy("this")
  private void put(KeyValue kv, boolean keepDeadline, boolean keepLease) {
    own.put(kv);
    updates.remove(kv.key());
    change(KeyWrite.put(kv, 0, keepDeadline, keepLease));
  }

  /** Moves the key to the end of the order of events. */
  @GuardedBy("this")
  private void change(KeyWrite write) {
    changes.remove(write.key());
    changes.put(write.key(), write);
  }

  @GuardedBy("this")
  private void update(Bytes key, TxnOp write) {
    if (own.wrote(key)) {
      KeyWrite earlier = changes.get(key);
      putAfter(
          key,
          List.of(write),
          own.find(key),
          earlier != null && earlier.keepDeadline(),
          earlier != null && earlier.keepLease());
      return;
    }
    List<TxnOp> pending = updates.computeIfAbsent(key, absent -> new ArrayList<>());
    Optional<TxnOp> both =
        pending.isEmpty() ? Optional.empty() : combined(pending.get(pending.size() - 1), write);
    if (both.isPresent()) {
      pending.remove(pending.size() - 1);
    }
    TxnOp last = both.orElse(write);
    pending.add(last);
    change(KeyWrite.evaluating(key, last, 0));
  }

  /** Two changes of one kind are one change. */
  private static Optional<TxnOp> combined(TxnOp earlier, TxnOp later) {
    if (earlier instanceof TxnOp.Update first
        && later instanceof TxnOp.Update second
        && first.change().kind() == second.change().kind()) {
      OptionalLong operand = second.change().applyTo(first.change().operand());
      if (operand.isPresent()) {
        return Optional.of(new TxnOp.Update(
            first.key(), new NumberChange(first.change().kind(), operand.getAsLong())));
      }
    }
    return Optional.empty();
  }

  @Override
  public synchronized void delete(Bytes key) {
    checkOpen();
    RefusedException missing = missing(key);
    if (missing != null) {
      throw missing;
    }
    own.delete(key);
    updates.remove(key);
    change(new KeyWrite(key, null, 0, 0));
  }

  @Override
  public CompletableFuture<Long> delete(KeyRange range) {
    synchronized (this) {
      checkOpen();
      if (!range.isEmpty()) {
        readSet.add(range);
      }
    }
    return reads.toDelete(range, /* values= */ false).thenApply(below -> {
      synchronized (this) {
        record(range, new RangeResult(start(), below, false, 0), RangeOptions.DEFAULT);
        Set<Bytes> expiring = new TreeSet<>(updatedIn(range));
        own.over(range, below).forEach(kv -> expiring.add(kv.key()));
        expiring.forEach(this::delete);
        return (long) expiring.size();
      }
    });
  }

  /** The keys join the read set, so the condition still holds at the commit. */
  @Override
  public synchronized void require(Compare condition) {
    checkOpen();
    Txn txn = new Txn(List.of(condition), List.of(), List.of());
    Optional<RefusedException> invalid = TxnRules.check(txn, txn.compares().size());
    if (invalid.isPresent()) {
      throw invalid.get();
    }
    if (!condition.range().isEmpty()) {
      readSet.add(condition.range());
    }
    boolean values = condition.target() == Compare.Target.VALUE;
    conditions = CompletableFuture.allOf(
        conditions, reads.whole(condition.range(), values).thenAccept(kvs -> {
          StartState stored = new StartState();
          stored.add(kvs, values);
          if (!txn.compares().stream().allMatch(stored::meets)) {
            throw new ConditionFailedException(condition);
          }
        }));
  }

  private static @Nullable RefusedException missing(Bytes key) {
    return TxnRules.checkPut(new TxnOp.Put(key, Bytes.EMPTY, PutOptions.DEFAULT))
        .orElse(null);
  }

  @GuardedBy("this")
  private void checkOpen() {
    if (over) {
      throw new IllegalStateException("the transaction has ended and must not be used any more");
    }
  }

  /**
   * Input of the commit.
   *
   * @param writes empty if the transaction only reads
   * @param readSet ranges that must not have changed
   */
  record Work(List<KeyWrite> writes, List<KeyRange> readSet) {}

  /**
   * Ends the transaction function. Reads the keys with several kinds of updates, or with a deadline
   * to keep.
   */
  CompletableFuture<Work> finish() {
    List<Bytes> needed = new ArrayList<>();
    CompletableFuture<Void> required;
    synchronized (this) {
      checkOpen();
      required = conditions;
      over = true;
      readSet.addAll(unfinished);
      changes.forEach((key, write) -> {
        List<TxnOp> pending = updates.getOrDefault(key, List.of());
        if (pending.size() > 1 || pending.stream().anyMatch(TxnRules::keepsDeadline)) {
          needed.add(key);
        }
      });
      needed.forEach(key -> readSet.add(KeyRange.single(key)));
    }
    return required
        .thenCompose(met -> ParallelReads.of(needed, this::read))
        .thenApply(done -> work());
  }

  private synchronized Work work() {
    ReadSet read = new ReadSet(readSet);
    ReadSet known = new ReadSet(seen);
    List<KeyWrite> writes = new ArrayList<>();
    changes.forEach((key, write) -> {
      if (!write.isDeletion() || state.find(key).isPresent() || !known.contains(key)) {
        writes.add((read.contains(key) ? write : write.asBlind()).at(writes.size()));
      }
    });

    return new Work(writes, List.copyOf(readSet));
  }
}
