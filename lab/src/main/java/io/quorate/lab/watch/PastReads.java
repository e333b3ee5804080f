package io.quorate.lab.watch;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Reads old revisions repeatedly while their keys are overwritten. A retained revision must never
 * change, and a compacted revision must always be rejected. Owned by a benchmark. Uses its own
 * thread. Any thread may read the counters.
 */
final class PastReads implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final int STEPS_PER_MOMENT = 20;
  private static final int KEYS_PER_READ = 100;
  /** Maximum number of recorded revisions. A short retention keeps far fewer. */
  private static final int MOMENTS_MAX = 2_000;

  private static final int VIOLATIONS_MAX = 100;

  /**
   * Content of a range at one revision.
   *
   * @param written number of puts acknowledged at that time
   */
  private record Moment(long revision, KeyRange range, List<KeyValue> found, long written) {}

  private final QuorateClient client;
  private final List<Bytes> starts;
  private final LongSupplier written;
  private final Random random = new Random(2);
  /** Oldest revision first. */
  private final List<Moment> retained = new ArrayList<>();

  private final List<Moment> refused = new ArrayList<>();
  private final AtomicLong same = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong failedReads = new AtomicLong();
  private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
  private final TaskScheduler scheduler = new TaskScheduler("past-reads");
  private long steps;
  private volatile long writtenAtCompacted;

  /**
   * Starts the reads.
   *
   * @param starts keys at which the ranges may start
   * @param written returns the number of acknowledged puts
   */
  PastReads(QuorateClient client, List<Bytes> starts, LongSupplier written) {
    this.client = client;
    this.starts = List.copyOf(starts);
    this.written = written;
    scheduler.task("read of old revisions", this::run).every(PAUSE);
  }

  /** Returns the number of reads that found the expected content. */
  long same() {
    return same.get();
  }

  /** Returns the number of reads that were rejected correctly because the revision is compacted. */
  long refusals() {
    return refusals.get();
  }

  /** Returns the number of reads that failed for other reasons. They prove nothing. */
  long failedReads() {
    return failedReads.get();
  }

  /** Returns the violations found. */
  List<String> violations() {
    return List.copyOf(violations);
  }

  /**
   * Returns the number of puts acknowledged before the compacted revision. It is taken from the
   * newest recorded revision at or below it.
   */
  long writtenAtCompacted() {
    return writtenAtCompacted;
  }

  private void run() {
    try {
      step(steps++);
    } catch (RuntimeException e) {
      if (Futures.cause(e) instanceof QuorateException) {
        failedReads.incrementAndGet();
      } else {
        violated("unknown: unexpected failure of a read: " + Futures.cause(e));
      }
    }
  }

  private void step(long step) {
    if (step % STEPS_PER_MOMENT == 0 && retained.size() < MOMENTS_MAX) {
      remember();
    }
    // Get the compacted revision before the reads: they must already reject every revision up to
    // it.
    long compacted = client.placement().oracle().current().join().compacted();
    for (Moment moment : retained) {
      if (moment.revision() <= compacted) {
        writtenAtCompacted = Math.max(writtenAtCompacted, moment.written());
      }
    }
    if (!retained.isEmpty()) {
      readAgain(any(retained), compacted);
    }
    if (!refused.isEmpty()) {
      Moment gone = any(refused);
      if (read(gone.revision(), gone.range()).isPresent()) {
        violated(gone.revision() + " was rejected as compacted, but can be read now");
      }
    }
  }

  private void remember() {
    KeyRange range = KeyRange.of(starts.get(random.nextInt(starts.size())), Bytes.EMPTY);
    long before = written.getAsLong();
    long now = client.snapshot().join().revision();
    read(now, range).ifPresent(found -> retained.add(new Moment(now, range, found, before)));
  }

  /**
   * Selects the oldest revision in half of the cases, because it is the next one to be compacted.
   */
  private Moment any(List<Moment> moments) {
    return moments.get(random.nextBoolean() ? 0 : random.nextInt(moments.size()));
  }

  private void readAgain(Moment moment, long compacted) {
    Optional<List<KeyValue>> found = read(moment.revision(), moment.range());
    if (found.isEmpty()) {
      retained.remove(moment);
      if (refused.size() < MOMENTS_MAX) {
        refused.add(new Moment(moment.revision(), moment.range(), List.of(), 0));
      }
    } else if (moment.revision() < compacted) {
      violated(moment.revision() + " can be read although " + compacted + " is compacted");
    } else if (found.get().equals(moment.found())) {
      same.incrementAndGet();
    } else {
      violated(moment.revision() + " has changed, first key=" + moment.range().start());
    }
  }

  /** Returns the content of the range, or empty if the revision is compacted. */
  private Optional<List<KeyValue>> read(long revision, KeyRange range) {
    RangeOptions then =
        RangeOptions.DEFAULT.at(revision).withLimit(KEYS_PER_READ).withoutCount();
    try {
      return Optional.of(client.range(range, then).join().kvs());
    } catch (CompletionException e) {
      if (e.getCause() instanceof RefusedException no && no.code() == RefusalCode.COMPACTED) {
        refusals.incrementAndGet();
        if (no.compacted() <= revision) {
          violated(revision + " was rejected although only " + no.compacted() + " is compacted");
        }
        return Optional.empty();
      }
      throw e;
    }
  }

  private void violated(String what) {
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add("revision " + what);
    }
  }

  @Override
  public void close() {
    scheduler.close();
  }
}
