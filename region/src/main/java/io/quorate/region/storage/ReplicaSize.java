package io.quorate.region.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Estimates the size of one replica's versions. Thread-safe. May block briefly on disk I/O. */
final class ReplicaSize {
  /** The long values are measured again when one part in so many has changed. */
  private static final int PRECISION = 16;

  private final StoreDatabase database;
  private final AtomicLong changedBytes = new AtomicLong();

  @GuardedBy("this")
  private @Nullable DataMark measuredAt;

  @GuardedBy("this")
  private long blobBytes;

  ReplicaSize(StoreDatabase database) {
    this.database = database;
  }

  /** Called after long values of at most this size were written or removed. */
  void blobsChanged(long bytes) {
    changedBytes.addAndGet(bytes);
  }

  synchronized long bytes(DataMark now) {
    long files = database.hasVersionsInPlace() ? database.blobs().fileBytes() : 0;
    if (files > 0 && (!now.equals(measuredAt) || changedBytes.get() > blobBytes / PRECISION)) {
      changedBytes.set(0);
      blobBytes = database.blobs().estimate(now.region().range());
      measuredAt = now;
    }
    return database.approximateBytes(now.region().range(), Math.min(files, blobBytes));
  }
}
