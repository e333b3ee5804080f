package io.quorate.client.txn;

import io.quorate.client.AppendResult;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.OpResult;
import io.quorate.client.PutResult;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Executes a path of a transaction like etcd (etcd server/etcdserver/txn/txn.go): the operations
 * run in order, and each sees the effects of earlier ones. The writes do not depend on the
 * revision, the responses do. Pure. Used once.
 */
final class TxnRun {
  private final StartState state;
  private final Map<Integer, RangeResult> direct;
  private final long revision;
  private final LargeDeletions large;
  private final Evaluated evaluated;
  private final Supplier<Bytes> ids;
  private final OwnWrites own = new OwnWrites();
  private final List<KeyWrite> writes = new ArrayList<>();
  private final Map<Integer, Integer> firstSubs = new HashMap<>();
  private int place;
  private int sub;

  private TxnRun(
      StartState state,
      Map<Integer, RangeResult> direct,
      long revision,
      LargeDeletions large,
      Evaluated evaluated,
      Supplier<Bytes> ids) {
    this.large = large;
    this.evaluated = evaluated;
    this.ids = ids;
    this.state = state;
    this.direct = direct;
    this.revision = revision;
  }

  /**
   * Result of an execution.
   *
   * @param writes ordered by {@link KeyWrite#sub}
   * @param firstSubs the first sub-revision of each large deletion, by its place
   */
  record Ran(TxnResult result, List<KeyWrite> writes, Map<Integer, Integer> firstSubs) {}

  /**
   * The results that only the commit determines.
   *
   * @param updated the versions that blind updates have written
   * @param deleted the number of keys of each large deletion, by its place
   */
  record Evaluated(Map<Bytes, KeyValue> updated, Map<Integer, Long> deleted) {
    static final Evaluated NOTHING = new Evaluated(Map.of(), Map.of());
  }

  /**
   * Executes a path whose reads are available.
   *
   * @param direct results of plain reads by position of the operation
   * @param revision revision of the writes
   * @param ids returns unique bytes
   */
  static Ran run(
      TxnPath path,
      StartState state,
      Map<Integer, RangeResult> direct,
      long revision,
      LargeDeletions large,
      Evaluated evaluated,
      Supplier<Bytes> ids) {
    TxnRun run = new TxnRun(state, direct, revision, large, evaluated, ids);
    TxnResult result = run.run(path);
    return new Ran(result, run.writes, run.firstSubs);
  }

  /** Returns the error if the path cannot be executed on the state before it. */
  static Optional<RefusedException> check(TxnPath path, StartState state) {
    List<RefusedException> refused = new ArrayList<>(1);
    path.forEach(op -> {
      if (refused.isEmpty()
          && op instanceof TxnOp.Put put
          && put.options().requiresKey()
          && state.find(put.key()).isEmpty()) {
        TxnRules.refusal(RefusalCode.KEY_NOT_FOUND, "etcdserver: key not found")
            .ifPresent(refused::add);
      }
    });
    return refused.stream().findFirst();
  }

  private TxnResult run(TxnPath path) {
    List<OpResult> results = new ArrayList<>(path.operations().size());
    int inner = 0;
    for (TxnOp op : path.operations()) {
      if (op instanceof TxnOp.Nested) {
        results.add(run(path.nested().get(inner++)));
      } else {
        results.add(runOne(op));
        place++;
      }
    }
    return new TxnResult(revision, path.succeeded(), results);
  }

  private OpResult runOne(TxnOp op) {
    if (op instanceof TxnOp.Put put) {
      return put(put);
    }
    if (op instanceof TxnOp.Update update) {
      return update(update);
    }
    if (op instanceof TxnOp.Append append) {
      writes.add(KeyWrite.append(append, revision, ids.get(), sub++));
      return new AppendResult(revision, SequentialKeys.of(append.prefix(), revision));
    }
    if (op instanceof TxnOp.Delete delete) {
      return delete(delete);
    }
    TxnOp.Range read = (TxnOp.Range) op;
    RangeResult found = direct.get(place);
    if (found == null) {
      return RangeSelection.of(visible(read.range()), read.options(), revision);
    }
    // A partial read has fetched one key beyond its limit.
    long limit = read.options().limit();
    long shown = read.options().revision() > 0 ? read.options().revision() : revision;
    return limit > 0 && found.kvs().size() > limit
        ? new RangeResult(shown, found.kvs().subList(0, (int) limit), true, found.count())
        : new RangeResult(shown, found.kvs(), found.more(), found.count());
  }

  /** Returns the keys of a range after the operations so far. */
  private List<KeyValue> visible(KeyRange range) {
    return own.over(
        range,
        large.remainder(range, place).stream()
            .flatMap(piece -> state.in(piece).stream())
            .toList());
  }

  private Optional<KeyValue> newest(Bytes key) {
    return own.wrote(key) ? own.find(key) : state.find(key);
  }

  private PutResult put(TxnOp.Put put) {
    Optional<KeyValue> before = newest(put.key());
    KeyValue after = TxnRules.successor(put.key(), put.value(), before, put.options(), revision);
    own.put(after);
    writes.add(KeyWrite.put(
        after,
        sub++,
        put.options().keepDeadline() && before.isPresent(),
        put.options().ignoreLease()));

    return new PutResult(revision, put.options().previous() ? before : Optional.empty());
  }

  private NumberResult update(TxnOp.Update update) {
    KeyValue written = evaluated.updated().get(update.key());
    Optional<KeyValue> before = newest(update.key());
    KeyValue after = written == null ? TxnRules.updated(update, before, revision) : written;
    own.put(after);
    writes.add(KeyWrite.evaluating(update.key(), update, sub++));
    return new NumberResult(revision, NumberChange.parse(after.value()).orElseThrow());
  }

  private DeleteResult delete(TxnOp.Delete delete) {
    if (large.isAt(place)) {
      firstSubs.put(place, sub);
      sub += large.subsEach();
      return new DeleteResult(
          revision,
          evaluated.deleted().getOrDefault(place, 0L),
          delete.options().previous() ? visible(delete.range()) : List.of());
    }
    List<KeyValue> toDelete = visible(delete.range());
    for (KeyValue kv : toDelete) {
      own.delete(kv.key());
      writes.add(new KeyWrite(kv.key(), null, 0, sub++));
    }
    return new DeleteResult(
        revision, toDelete.size(), delete.options().previous() ? toDelete : List.of());
  }
}
