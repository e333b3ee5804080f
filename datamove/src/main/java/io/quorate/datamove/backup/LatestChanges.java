package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.memory.ExternalSort;
import io.quorate.memory.SortCursor;
import io.quorate.memory.Spool;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.PairFormat;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The last change of each key, in key order. Sorted in temporary files, so that the number of
 * changes is limited by disk space only. Changes are added on one thread; afterwards several
 * threads can read.
 *
 * @hidden
 */
@Internal
public final class LatestChanges implements AutoCloseable {
  private static final long FIRST_MERGE_BYTES = 256L << 20;

  private final Spool spool = Spool.unlimited(Path.of(System.getProperty("java.io.tmpdir")));
  private final ExternalSort<Bytes, Map.Entry<Bytes, Bytes>> sort = PairFormat.sortIn(spool);

  /**
   * Size at which replaced changes are removed, so that the space depends on the keys and not on
   * their changes.
   */
  private long mergeBytes = FIRST_MERGE_BYTES;

  /**
   * Adds changes; a deletion has version 0. A later change of the same key replaces an earlier one.
   */
  public void add(List<KeyValue> changes) {
    try {
      for (KeyValue change : changes) {
        sort.add(Map.entry(change.key(), Bytes.wrap(BackupBlock.encode(List.of(change)))));
      }
      if (spool.used() >= mergeBytes) {
        sort.keepLast();
        mergeBytes = Math.max(FIRST_MERGE_BYTES, 2 * spool.used());
      }
    } catch (UncheckedIOException e) {
      throw failed(e);
    }
  }

  /** Returns the keys that have no later change. */
  public List<KeyValue> unchanged(List<KeyValue> sorted) {
    if (sorted.isEmpty()) {
      return sorted;
    }
    List<KeyValue> left = new ArrayList<>(sorted.size());
    try {
      SortCursor<Bytes, Map.Entry<Bytes, Bytes>> changes = from(sorted.get(0).key());
      for (KeyValue kv : sorted) {
        changes.skipTo(kv.key());
        if (!changes.isAt(kv.key())) {
          left.add(kv);
        }
      }
    } catch (UncheckedIOException e) {
      throw failed(e);
    }
    return left;
  }

  /** Passes on the keys whose last change is a put. */
  public void puts(Consumer<List<KeyValue>> each) {
    Batcher<KeyValue> pages = KeyBatches.ofRequests(kv -> kv, each);
    try {
      from(Bytes.EMPTY).lastOfEachKey().forEachRemaining(entry -> {
        KeyValue change = BackupBlock.decode(entry.getValue().unsafeArray()).get(0);
        if (change.version() != 0) {
          pages.add(change);
        }
      });
    } catch (UncheckedIOException e) {
      throw failed(e);
    }
    pages.flush();
  }

  private synchronized SortCursor<Bytes, Map.Entry<Bytes, Bytes>> from(Bytes key) {
    sort.finish();
    return sort.from(key);
  }

  private static BackupException failed(UncheckedIOException e) {
    return new BackupException(e.getMessage() + "; -Djava.io.tmpdir chooses another directory", e);
  }

  @Override
  public void close() {
    sort.close();
  }
}
