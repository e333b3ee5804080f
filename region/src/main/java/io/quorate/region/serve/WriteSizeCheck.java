package io.quorate.region.serve;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Read;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Txn;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.CommandReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Refuses a write whose result could not be returned, or that deletes more keys than its sender
 * allows. The sender can then divide it. The keys may change before the write is applied, so no
 * bound of the store's memory depends on this. Runs on the region's mailbox, and reads on the scan
 * threads.
 */
final class WriteSizeCheck {
  private static final long ANY_NUMBER = Integer.MAX_VALUE;

  private final RegionContext context;
  private final Executor scanThreads;
  private final long maxValueBytes;

  /** @param scanThreads may reject tasks */
  WriteSizeCheck(RegionContext context, Executor scanThreads, long maxValueBytes) {
    this.context = context;
    this.scanThreads = scanThreads;
    this.maxValueBytes = maxValueBytes;
  }

  /**
   * Measures a write that may be too large. A retry always passes: an earlier attempt may have been
   * applied.
   *
   * @return whether it has taken the call, and will respond or run {@code resume} on the mailbox
   */
  boolean delay(Call call, Command command, Runnable resume) {
    boolean mayExceed = maxKeys(call) > 0 || !call.canHold(returnedValues(command) * maxValueBytes);
    if (!mayExceed
        || call.idempotencyKey().repeated()
        || (command instanceof Txn txn && txn.isReadOnly())
        || context.term() == 0
        || !context.ownsKeys(call)) {
      return false;
    }
    try {
      scanThreads.execute(() -> check(call, resume));
    } catch (RejectedExecutionException e) {
      call.fail(context.errors().busy("all reader threads of the store are busy"));
    }
    return true;
  }

  private void check(Call call, Runnable resume) {
    if (call.isPast(context.now())) {
      call.fail(new RegionError.DeadlineExceeded("the write was not measured before the deadline"));
      return;
    }
    try {
      context
          .read(call, () -> refusal(call))
          .ifPresent(refusal -> refusal.ifPresentOrElse(call::refuse, () -> context.post(resume)));
    } catch (RuntimeException e) {
      // Catch all exceptions: a replica with unreadable data must stop.
      context.fail("read failed: " + e, e);
      call.fail(context.errors().unavailable("the replica stopped: " + e.getMessage()));
    }
  }

  private Optional<Refusal> refusal(Call call) {
    CommandReader commands = context.store().commands();
    if (call.command() instanceof DeleteRange delete && maxKeys(call) > 0) {
      return commands.hasMoreKeys(delete.range(), maxKeys(call))
          ? Optional.of(
              Refusal.tooLarge("quorate: the range has more keys than the request's max_keys"))
          : Optional.empty();
    }
    return commands.checkSize(call.command(), call.maxResultBytes());
  }

  /** Returns the sender's limit for a deletion; 0 for none. */
  private static long maxKeys(Call call) {
    return call.command() instanceof DeleteRange delete
            && !delete.previous()
            && keys(delete.range()) > 1
        ? Integer.toUnsignedLong(call.request().message().getDeleteRange().getMaxKeys())
        : 0;
  }

  /** Returns how many values the operation returns at most. */
  private static long returnedValues(Operation operation) {
    return switch (operation) {
      case Txn txn -> Math.max(returnedValues(txn.success()), returnedValues(txn.failure()));
      case Read read
      when !read.query().countOnly() -> {
        long limit = read.query().limit();
        yield Math.min(keys(read.query().range()), limit > 0 ? limit : ANY_NUMBER);
      }
      case DeleteRange delete when delete.previous() -> keys(delete.range());
      default -> operation instanceof Put put && put.previous() ? 1 : 0;
    };
  }

  private static long returnedValues(List<Operation> branch) {
    long values = 0;
    for (Operation operation : branch) {
      values += returnedValues(operation);
    }
    return Math.min(ANY_NUMBER, values);
  }

  private static long keys(KeyRange range) {
    return range.isEmpty() || range.isSingle() ? 1 : ANY_NUMBER;
  }
}
