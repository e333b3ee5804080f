package io.quorate.region.serve.read;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.mailbox.BatchEnd;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.OutcomeResponder;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.call.WriteQueue;
import io.quorate.region.serve.watch.Resolver;
import io.quorate.region.storage.RangeEvaluation;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRead;
import io.quorate.region.transaction.TxnKeyError;
import io.quorate.region.transaction.WriteLock;
import io.quorate.region.wire.Parsed;
import io.quorate.region.wire.Requests;
import io.quorate.region.wire.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads that the read path has released: single keys on the region's mailbox, ranges
 * on the reader threads of the store. A long range continues in slices on separate threads, so that
 * it does not delay short ones. The caller may be an event loop, so keys that are not cached are
 * read together in a later task of the mailbox.
 *
 * <p>A thread holds at most about one page without a reservation. A read that gets none for what it
 * has found drops it, waits for that much memory, and starts again.
 */
public final class Reader {
  /** Number of keys in one slice. It takes one or two milliseconds. */
  private static final int SLICE_KEYS = 2048;

  /** Maximum number of keys that gets read from disk together. */
  private static final int BATCH_KEYS = 64;

  private final RegionContext context;
  private final RegionHostConfig config;
  private final Oracle oracle;
  private final RegionStore store;
  private final Executor readerThreads;
  private final Executor scanThreads;
  private final WriteQueue writes;
  private final Resolver resolver;
  private final OutcomeResponder responder;

  /** Gets that wait for one read from disk. The read path limits their number. */
  private List<Call> misses = new ArrayList<>();

  /**
   * @param readerThreads run range reads; may reject tasks
   * @param scanThreads run the slices of long range reads; may reject tasks
   * @param writes receives commands that turn out to write something
   */
  public Reader(
      RegionContext context,
      RegionHostConfig config,
      Oracle oracle,
      Executor readerThreads,
      Executor scanThreads,
      WriteQueue writes,
      Resolver resolver,
      OutcomeResponder responder) {
    this.context = context;
    this.config = config;
    this.oracle = oracle;
    this.store = context.store();
    this.readerThreads = readerThreads;
    this.scanThreads = scanThreads;
    this.writes = writes;
    this.resolver = resolver;
    this.responder = responder;
  }

  /** The lock and the newest version of a key; the version is null if it is not cached. */
  private record Found(Optional<Refusal> locked, @Nullable Version version) {}

  /** Responds to a get with the newest applied version. */
  void get(Call call) {
    // Check the locks before the version is read: when a lock is released, the writes of its
    // transaction are already visible.
    context
        .read(call, () -> new Found(lockConflict(call), store.cached(key(call))))
        .ifPresent(found -> respondToGet(call, found));
  }

  private Optional<Refusal> lockConflict(Call get) {
    return store.lockConflict(key(get), get.pastTxns());
  }

  private void getMisses() {
    List<Call> calls = misses;
    misses = new ArrayList<>();
    int done = 0;
    try {
      while (done < calls.size()) {
        if (calls.get(done).expireRead(context.now())) {
          done++;
          continue;
        }
        done += getFromDisk(calls.subList(done, Math.min(calls.size(), done + BATCH_KEYS)));
      }
    } finally {
      calls
          .subList(done, calls.size())
          .forEach(
              call -> call.fail(context.errors().unavailable("the replica cannot read its data")));
    }
  }

  /** Handles at least one get, and returns their number. */
  private int getFromDisk(List<Call> batch) {
    Optional<List<Found>> found =
        store.beginRead(() -> batch.stream().allMatch(context::ownsKeys)).run(() -> load(batch));
    if (found.isPresent()) {
      for (int i = 0; i < found.get().size(); i++) {
        respondToGet(batch.get(i), found.get().get(i));
      }
      return found.get().size();
    }
    // A key that has left the region must not fail the gets of other keys.
    for (Call call : batch) {
      context
          .read(call, () -> load(List.of(call)).get(0))
          .ifPresent(one -> respondToGet(call, one));
    }
    return batch.size();
  }

  private List<Found> load(List<Call> gets) {
    List<Optional<Refusal>> locked = gets.stream().map(this::lockConflict).toList();
    List<Found> found = new ArrayList<>(gets.size());
    for (Version version : store.load(gets.stream().map(Reader::key).toList())) {
      found.add(new Found(locked.get(found.size()), version));
    }
    return found;
  }

  /** Returns whether the lock on a key means that it is deleted. */
  private static boolean isCommittedDeletion(Refusal locked) {
    return locked.txnKeyError() instanceof TxnKeyError.Locks found
        && found.locks().get(0) instanceof WriteLock lock
        && lock.isCommittedDeletion();
  }

  private static Bytes key(Call get) {
    return get.footprint().keys().get(0);
  }

  private void respondToGet(Call call, Found found) {
    if (found.version() == null) {
      misses.add(call);
      if (misses.size() == 1) {
        context.post(this::getMisses);
      }
      return;
    }
    Version version = found.version().orAbsent();
    Optional<Refusal> locked = found.locked();
    if (locked.filter(Reader::isCommittedDeletion).isPresent()) {
      call.respond(Responses.ofGet(key(call), Version.NONE));
      return;
    }
    if (locked.isPresent()) {
      responder.respond(call, new Outcome.Refused(locked.get()), 0);
      return;
    }
    long bytes = (long) key(call).length() + version.value().length();
    if (!call.tryHold(bytes)) {
      repeatWithMemory(call, bytes, () -> {
        if (!call.expireRead(context.now())) {
          get(call);
        }
      });
      return;
    }
    responder.countRead(version.value().length());
    call.respond(Responses.ofGet(key(call), version));
  }

  private void repeatWithMemory(Call call, long bytes, Runnable read) {
    if (call.canHold(bytes)) {
      // Unsent responses hold that memory, and would time out behind the other reads of this batch.
      BatchEnd.runNow();
      call.awaitMemory(
          context, bytes, read, reason -> call.fail(context.errors().busy(reason)));
    } else {
      call.refuse(Refusal.responseExceedsMemory(bytes));
    }
  }

  /**
   * Serves a serializable read. The applied data is the region's complete state at the last applied
   * revision.
   */
  public void local(Call call) {
    long known = newestLocal();
    // Stay below every revision at which a transaction may still commit. If the query names a
    // revision, the read checks the locks instead.
    long revision =
        call.query().revision() > 0 ? known : Math.min(known, store.locks().lowestCommit() - 1);
    // Check the keys after the revision was determined. If they had already moved to another
    // region, the revision could be too new for them.
    // The named revision was resolved at the admission, but only for the epoch of that time.
    if (context.ownsKeys(call) && call.query().revision() <= known) {
      read(call, revision);
    } else {
      call.fail(context.errors().epochMismatch());
    }
  }

  /** Returns the newest revision that this replica can read without its leader, but for locks. */
  public long newestLocal() {
    return Math.max(1, Math.max(store.settledRevision(), resolver.resolved()));
  }

  /**
   * Counts the keys of a range for the region itself.
   *
   * @param revision everything up to it must be applied in the range, and no lock there may commit
   *     at or below it
   * @param then receives the response, on any thread
   */
  public void count(KeyRange range, long revision, Consumer<Response> then) {
    Request message = Request.newBuilder()
        .setEpoch(Wire.epoch(context.descriptor().epoch()))
        .setRange(RangeRequest.newBuilder()
            .setRange(Wire.range(range))
            .setRevision(revision)
            .setCountOnly(true)
            .setBelowCompacted(true))
        .build();
    RangeQuery query = ((Parsed.Range) Requests.parse(message)).query();
    long deadline = context.now() + config.defaultTimeout().toNanos();
    read(Call.of(new RegionRequest(message, "", 0, 0), then, deadline, query), revision);
  }

  /** Executes a range read, or a command that is expected to write nothing, at the revision. */
  void snapshot(Call call, long revision) {
    if (call.isRange()) {
      read(call, revision);
    } else {
      evaluate(call, revision, config.maxPageBytes());
    }
  }

  private void evaluate(Call call, long revision, long resultBytes) {
    if (call.footprint().isPoints()) {
      context.post(() -> evaluateOrSubmit(call, revision, resultBytes));
    } else {
      // A command cannot be evaluated in slices.
      onThread(scanThreads, call, () -> evaluateOrSubmit(call, revision, resultBytes));
    }
  }

  private void read(Call call, long revision) {
    if (isCached(call.query(), revision)) {
      range(call, revision);
    } else if (call.footprint().isPoints()) {
      context.post(() -> range(call, revision));
    } else {
      onThread(readerThreads, call, () -> range(call, revision));
    }
  }

  /**
   * Returns whether the cache has the result now. A concurrent write of the key may still cause one
   * lookup.
   */
  private boolean isCached(RangeQuery query, long current) {
    Version newest = query.range().isSingle() ? store.cached(query.range().start()) : null;
    return newest != null
        && newest.modRevision() <= (query.revision() > 0 ? query.revision() : current);
  }

  /** Runs the read on one of the threads. If they reject it, fails the call and returns false. */
  private boolean onThread(Executor threads, Call call, Runnable read) {
    try {
      threads.execute(() -> {
        try {
          read.run();
        } catch (RuntimeException e) {
          // Catch all exceptions: a replica with unreadable data must stop instead of returning a
          // wrong result.
          context.fail("read failed: " + e, e);
          call.fail(context.errors().unavailable("the replica stopped: " + e.getMessage()));
        }
      });
    } catch (RejectedExecutionException e) {
      call.fail(context.errors().busy("all reader threads of the store are busy"));
      return false;
    }
    return true;
  }

  /**
   * Returns whether garbage collection has spared what was read. If not, fails the call. The GC
   * safe point is raised before any version is removed, so the check finds every such read.
   *
   * @param revision revision of the read
   * @param named whether the client specified the revision
   */
  private boolean wasComplete(Call call, long revision, boolean named) {
    boolean collected = store.oldestReadable() > revision;
    if (collected && named) {
      call.refuse(
          Refusal.compacted(Math.max(store.gcSafePoint(), oracle.newestKnown().compacted())));
    } else if (collected) {
      call.fail(context.errors().unavailable("GC passed the revision during the read; retry"));
    }
    return !call.hasResponded();
  }

  private void range(Call call, long revision) {
    if (call.expireRead(context.now())) {
      return;
    }
    advance(new Reading(call, revision));
  }

  /** A range read in progress. Used by one thread at a time. */
  private final class Reading {
    final Call call;
    final ReplicaRead read;

    /** Revision to read at if the query names none. */
    final long current;

    private @Nullable RangeEvaluation evaluation;

    Reading(Call call, long current) {
      this.call = call;
      this.read = context.beginRead(call);
      this.current = current;
    }

    long revision() {
      return call.query().revision() > 0 ? call.query().revision() : current;
    }

    Slice nextSlice() {
      if (evaluation == null) {
        evaluation = store.begin(
            call.query(),
            current,
            call.mayReadBelowCompacted() ? 0 : oracle.newestKnown().compacted(),
            new MvccReader.Bounds(config.maxPageBytes(), call.acceptsPages()),
            call.pastTxns());
      }
      return new Slice(evaluation.advance(SLICE_KEYS), evaluation.heldBytes());
    }

    void close() {
      if (evaluation != null) {
        evaluation.close();
      }
    }
  }

  /** The state of a range read after a slice; the outcome is null until it is complete. */
  private record Slice(@Nullable Outcome outcome, long heldBytes) {}

  /** Reads one slice, then lets other range reads continue. */
  private void advance(Reading reading) {
    Call call = reading.call;
    Slice slice;
    boolean held;
    boolean continues = false;
    try {
      slice = reading.read.run(reading::nextSlice).orElse(null);
      held = slice != null && call.tryHold(slice.heldBytes());
      continues = slice != null && held && slice.outcome() == null && !call.isPast(context.now());
    } finally {
      if (!continues) {
        reading.close();
      }
    }
    if (slice == null) {
      context.failInvalidRead(call);
    } else if (!held) {
      long bytes = Math.max(slice.heldBytes(), slice.outcome() == null ? config.maxPageBytes() : 0);
      long current = reading.current;
      repeatWithMemory(call, bytes, () -> read(call, current));
    } else if (continues) {
      if (!onThread(scanThreads, call, () -> advance(reading))) {
        reading.close();
      }
    } else if (slice.outcome() == null) {
      call.fail(new RegionError.DeadlineExceeded("the range was not read before the deadline"));
    } else if (wasComplete(call, reading.revision(), call.query().revision() > 0)) {
      responder.respond(call, slice.outcome(), reading.revision());
    }
  }

  private void evaluateOrSubmit(Call call, long revision, long resultBytes) {
    if (call.expireRead(context.now())) {
      return;
    }
    // The command may read at any revision that is readable now, so the safe point must not advance
    // until it ends.
    long gcSafePoint = store.gcSafePoint();
    long compacted = oracle.newestKnown().compacted();
    context
        .read(
            call,
            () -> store.commands().tryReadOnly(call.command(), revision, compacted, resultBytes))
        .ifPresent(outcome -> respondOrSubmit(call, outcome, revision, gcSafePoint));
  }

  private void respondOrSubmit(
      Call call, Optional<Outcome> outcome, long revision, long gcSafePoint) {
    // Only the write path can register a lease that this region does not know.
    if (outcome.isEmpty()
        || (outcome.get() instanceof Outcome.Refused refused
            && refused.refusal().code() == RefusalCode.LEASE_NOT_FOUND)) {
      call.request().memory().release();
      context.post(() -> writes.add(call));
    } else if (wasComplete(call, Math.min(gcSafePoint, revision), false)) {
      if (outcome.get() instanceof Outcome.Done done && !call.tryHold(done.result())) {
        long bytes = done.result().heapBytes();
        repeatWithMemory(call, bytes, () -> evaluate(call, revision, bytes));
      } else {
        responder.respond(call, outcome.get(), revision);
      }
    }
  }
}
