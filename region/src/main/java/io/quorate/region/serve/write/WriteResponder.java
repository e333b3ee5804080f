package io.quorate.region.serve.write;

import io.quorate.model.RegionError;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Txn;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.OutcomeResponder;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.RegionStore;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Responds to applied writes. A result that apply has deferred, or that finds no memory now, is
 * read from the history when its memory is reserved. Runs on the region's mailbox, and reads ranges
 * on the scan threads.
 */
public final class WriteResponder {
  private final RegionContext context;
  private final OutcomeResponder responder;
  private final Executor scanThreads;

  /** @param scanThreads may reject tasks */
  public WriteResponder(RegionContext context, OutcomeResponder responder, Executor scanThreads) {
    this.context = context;
    this.responder = responder;
    this.scanThreads = scanThreads;
  }

  void respond(Call call, Outcome outcome) {
    if (call.hasResponded()) {
      return;
    }
    if (context.store().isRetired() && !context.store().epochState().frozen()) {
      // Apply may have evaluated the command on deleted data. In a frozen region it has no effect.
      call.fail(
          new RegionError.Indeterminate("the replica was removed while it applied the write"));
    } else if (outcome instanceof Outcome.Done done && !call.tryHold(done.result())) {
      // Only numbers wait, so that the result can be collected.
      long revision = done.revision();
      long bytes = done.result().heapBytes();
      call.awaitMemory(
          context,
          bytes,
          () -> read(call, revision, bytes),
          reason -> lost(call, revision, reason));
    } else {
      responder.respond(call, outcome);
    }
  }

  private void read(Call call, long revision, long bytes) {
    if (call.footprint().isPoints()) {
      replay(call, revision, bytes);
      return;
    }
    try {
      scanThreads.execute(() -> replay(call, revision, bytes));
    } catch (RejectedExecutionException e) {
      lost(call, revision, "all reader threads of the store are busy");
    }
  }

  private void replay(Call call, long revision, long bytes) {
    RegionStore store = context.store();
    long gcSafePoint = store.gcSafePoint();
    Optional<Outcome> outcome;
    try {
      outcome = context
          .beginRead(call)
          .run(() -> store.commands().replay(call.command(), revision, bytes));
    } catch (RuntimeException e) {
      // Catch all exceptions: the caller must learn that the write was applied.
      if (isUncollected(call, revision, gcSafePoint)) {
        context.fail("read failed: " + e, e);
      }
      lost(call, revision, String.valueOf(e.getMessage()));
      return;
    }
    if (outcome.orElse(null) instanceof Outcome.Done done
        && isUncollected(call, revision, gcSafePoint)) {
      respond(call, done);
    } else {
      lost(call, revision, "the region or its history has changed");
    }
  }

  /**
   * Returns whether garbage collection has spared all that the command reads.
   *
   * @param checked GC safe point before the read; the command itself refuses older reads
   */
  private boolean isUncollected(Call call, long revision, long checked) {
    long gcSafePoint = context.store().gcSafePoint();
    return gcSafePoint < revision
        && (gcSafePoint == checked
            || !(call.command() instanceof Txn txn && txn.readsBelow(gcSafePoint)));
  }

  /** A client with an idempotency key repeats the write, and gets its result then. */
  private static void lost(Call call, long revision, String reason) {
    call.fail(new RegionError.Indeterminate("the write was committed at revision " + revision
        + ", but its response could not be read: " + reason));
  }
}
