package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.NamespaceReport;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of one namespace at this store. Thread-safe. */
public final class NamespaceLoad {
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongAdder requests = new LongAdder();
  private final LongAdder nanos = new LongAdder();

  @GuardedBy("this")
  private long windowStart = System.nanoTime();

  @GuardedBy("this")
  private NamespaceReport.Load last = NamespaceReport.Load.getDefaultInstance();

  void record(long requestNanos) {
    requests.increment();
    nanos.add(requestNanos);
  }

  /** Returns the load in the last complete window. */
  synchronized NamespaceReport.Load recent(long now) {
    if (now - windowStart >= WINDOW_NANOS) {
      double seconds = (now - windowStart) / 1e9;
      windowStart = now;
      last = NamespaceReport.Load.newBuilder()
          .setRequests(requests.sumThenReset() / seconds)
          .setMicros(nanos.sumThenReset() / 1e3 / seconds)
          .build();
    }
    return last;
  }
}
