package io.quorate.region.serve.call;

import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Result;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.wire.Responses;
import io.quorate.region.wire.TxnMessages;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/**
 * Responds to calls with the outcomes of their commands or reads, and counts the returned keys.
 * Thread-safe.
 */
public final class OutcomeResponder {
  private final RegionErrorFactory errors;
  private final ToLongFunction<TxnId> lockAges;
  private final BiConsumer<Call, Outcome> observer;
  private final LongAdder readKeys = new LongAdder();
  private final LongAdder readBytes = new LongAdder();

  /** @param observer receives each outcome before its response, on any thread; must not block */
  public OutcomeResponder(
      RegionErrorFactory errors,
      ToLongFunction<TxnId> lockAges,
      BiConsumer<Call, Outcome> observer) {
    this.observer = observer;
    this.errors = errors;
    this.lockAges = lockAges;
  }

  /** Returns the number of keys returned by reads since the replica started. */
  public long readKeys() {
    return readKeys.sum();
  }

  /** Returns the number of bytes returned by reads since the replica started. */
  public long readBytes() {
    return readBytes.sum();
  }

  /**
   * Counts one returned key.
   *
   * @param bytes size of its value
   */
  public void countRead(long bytes) {
    readKeys.increment();
    readBytes.add(bytes);
  }

  /** Responds to a write. */
  public void respond(Call call, Outcome outcome) {
    respond(call, outcome, 0);
  }

  /**
   * Responds to a read or a write.
   *
   * @param snapshot revision of the read; 0 for a write
   */
  public void respond(Call call, Outcome outcome, long snapshot) {
    observer.accept(call, outcome);
    if (outcome instanceof Outcome.Done done && done.result() instanceof Result.Found found) {
      count(found);
    }
    if (outcome instanceof Outcome.Forgotten forgotten) {
      call.forgotten(
          errors.busy("the idempotency key is too old for the region; retry"), forgotten.newest());
    } else if (outcome instanceof Outcome.Refused refused
        && refused.refusal().code() == RefusalCode.LEASE_NOT_FOUND) {
      call.refuse(refused.refusal());
    } else {
      Response.Builder response = Responses.of(outcome);
      if (response.hasRefusal() && response.getRefusal().getLocksCount() > 0) {
        response.setRevision(snapshot);
        for (var lock : response.getRefusalBuilder().getLocksBuilderList()) {
          lock.setAgeMs(lockAges.applyAsLong(TxnMessages.id(lock.getTxnId())));
        }
      }
      if (response.hasRefusal() && call.idempotencyKey().repeated()) {
        // A retry never takes the path of a read.
        response.getRefusalBuilder().setLogged(true);
      }
      call.respond(response);
    }
  }

  private void count(Result.Found found) {
    long bytes = 0;
    for (KeyVersion item : found.range().items()) {
      bytes += item.weight();
    }
    readKeys.add(found.range().items().size());
    readBytes.add(bytes);
  }
}
