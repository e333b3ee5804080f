package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the heads that a write replaces: copies versions in place to {@code data}, and counts
 * live versions as old ones. The conversion must not write from the first call until that write.
 * Not thread-safe. Blocks on disk I/O.
 */
/*
 * A short command can replace many long values. So copies beyond a limit are written ahead, in batches of their own. That changes
 * no read, also if a crash loses the write itself: a version may be both in its head and in data.
 */
final class ReplacedHeads {
  /** Size of the keys from which their heads are read, however few they are. */
  private static final int UNREAD_BYTES = 256 << 10;

  private final StoreDatabase database;
  private final StoredVersions stored;
  private final RegionCounters.Growth growth;
  private final List<Bytes> unread = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();
  private final long maxBytes;
  private final Consumer<WriteBatchEncoder> writeAhead;
  private int bytes;
  private int unreadBytes;

  private record Copy(Bytes key, Head head) {}

  /** @param maxBytes size of the copies that may wait for the write */
  ReplacedHeads(
      StoreDatabase database,
      StoredVersions stored,
      RegionCounters.Growth growth,
      long maxBytes,
      Consumer<WriteBatchEncoder> writeAhead) {
    this.stored = stored;
    this.growth = growth;
    this.maxBytes = maxBytes;
    this.writeAhead = writeAhead;
    this.database = database;
  }

  /** @param known the stored head of the key, if it was read before */
  void add(Bytes key, @Nullable Head known) {
    if (known != null && (known.isSufficient() || !database.hasVersionsInPlace())) {
      replace(key, known);
    } else {
      unread.add(key);
      unreadBytes += key.length();
      if (unread.size() == StoredVersions.BATCH_KEYS || unreadBytes >= UNREAD_BYTES) {
        read();
      }
    }
  }

  private void read() {
    List<Head> heads = stored.readHeads(unread);
    for (int i = 0; i < heads.size(); i++) {
      replace(unread.get(i), heads.get(i));
    }
    unread.clear();
    unreadBytes = 0;
  }

  private void replace(Bytes key, Head head) {
    if (head.version().isLive()) {
      growth.replace(RegionCounters.size(key.length(), head.valueBytes()));
    }
    if (!head.inPlace()) {
      return;
    }
    copies.add(new Copy(key, head));
    bytes += VersionKey.PREFIX_BYTES + VersionRecord.HEAD_BYTES + key.length() + head.valueBytes();
    if (bytes >= maxBytes) {
      writeCopies();
    }
  }

  /** Adds the remaining copies to the batch that replaces the heads. */
  void finishIn(WriteBatchEncoder batch) {
    if (!unread.isEmpty()) {
      read();
    }
    drainTo(batch);
  }

  /** Writes the remaining copies. */
  void finish() {
    WriteBatchEncoder batch = new WriteBatchEncoder(bytes);
    finishIn(batch);
    if (batch.length() > 0) {
      writeAhead.accept(batch);
    }
  }

  private void writeCopies() {
    WriteBatchEncoder batch = new WriteBatchEncoder(bytes);
    drainTo(batch);
    writeAhead.accept(batch);
  }

  private void drainTo(WriteBatchEncoder batch) {
    for (Copy copy : copies) {
      batch.put(
          database.dataId(),
          VersionKey.encode(Keyspace.USER, copy.key(), copy.head().version()),
          copy.head().toVersionRecord());
    }
    copies.clear();
    bytes = 0;
  }
}
