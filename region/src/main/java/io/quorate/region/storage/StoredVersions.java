package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Erase;
import io.quorate.region.command.Import;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Restore;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.HeadHints;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored versions as one {@link ApplySession} sees them. It remembers the heads that it has
 * read, since no other thread writes the region. Not thread-safe.
 */
final class StoredVersions implements VersionSource {
  /** Number of heads that are read together. */
  static final int BATCH_KEYS = 256;

  /** Size of the remembered values from which further heads are remembered without theirs. */
  private static final int MAX_VALUE_BYTES = 1 << 20;

  /**
   * Size of the remembered keys, by {@link Mutation#weight}, from which no further heads are
   * remembered.
   */
  private static final int MAX_KEY_BYTES = 2 << 20;

  private final NewestCache cache;
  private final RocksView stored;
  private final Map<Bytes, Head> heads = new HashMap<>();
  private int valueBytes;
  private long keyBytes;

  /** Ranges without stored versions. */
  private final List<KeyRange> empty = new ArrayList<>();

  StoredVersions(NewestCache cache, RocksView stored) {
    this.cache = cache;
    this.stored = stored;
  }

  /** Reads the heads that the commands will need in one batch. */
  void prefetch(List<LoggedCommand> commands) {
    List<Bytes> missing = new ArrayList<>();
    for (LoggedCommand logged : commands) {
      Bytes hinted = HeadHints.key(logged.command());
      if (hinted != null) {
        addIfMissing(hinted, missing);
      } else if (logged.command() instanceof ExpireKeys expire) {
        expire.keys().forEach(expired -> addIfMissing(expired.key(), missing));
      } else if (logged.command() instanceof Restore restore) {
        addAll(restore.kvs().stream().map(KeyVersion::key).toList(), missing);
      } else if (logged.command() instanceof Erase erase) {
        erase.entries().forEach(entry -> addIfMissing(entry.key(), missing));
      } else if (logged.command() instanceof Import batch) {
        addAll(batch.entries().stream().map(Import.Entry::key).toList(), missing);
      }
    }
    read(missing);
  }

  /** Reads the heads of the keys in one batch. */
  void prefetchKeys(List<Bytes> keys) {
    read(keys.stream().filter(key -> known(key) == null).toList());
  }

  /** Reads the heads of the keys from disk, and does not remember them. */
  List<Head> readHeads(List<Bytes> keys) {
    return stored.heads(keys);
  }

  /** Uses those hints that describe the stored state. */
  void accept(HeadHints hints, RecentWrites recent, PendingVersions pending) {
    // The leader may have applied entries that are only pending here.
    Set<Bytes> written = pending.keys();
    hints.heads().forEach((key, head) -> {
      if (!written.contains(key) && recent.isUnchanged(key, hints.index())) {
        remember(key, head);
      }
    });
  }

  private void read(List<Bytes> missing) {
    for (int from = 0; from < missing.size() && keyBytes < MAX_KEY_BYTES; from += BATCH_KEYS) {
      List<Head> found =
          stored.heads(missing.subList(from, Math.min(missing.size(), from + BATCH_KEYS)));
      for (int i = 0; i < found.size(); i++) {
        remember(missing.get(from + i), found.get(i));
      }
    }
  }

  private Head remember(Bytes key, Head head) {
    if (keyBytes >= MAX_KEY_BYTES) {
      return head;
    }
    keyBytes += Mutation.weight(key);
    Head kept = head.inPlace() && valueBytes < MAX_VALUE_BYTES ? head : head.withoutValue();
    valueBytes += kept.version().value().length();
    heads.put(key, kept);
    return kept;
  }

  /**
   * Returns the size of the values that a write of all remembered keys would move to {@code data}.
   */
  int valueBytes() {
    return valueBytes;
  }

  /** Returns the stored head of the key; null if that needs a disk read. */
  @Nullable
  Head known(Bytes key) {
    for (int i = empty.size() - 1; i >= 0; i--) {
      if (empty.get(i).contains(key)) {
        return Head.NONE;
      }
    }
    Head head = heads.get(key);
    if (head != null) {
      return head;
    }
    Head cached = cache.head(key);
    return cached == null ? null : remember(key, cached);
  }

  /**
   * Returns the version that the key had when the session read it, if it is remembered with its
   * value; otherwise null.
   */
  @Nullable
  Version remembered(Bytes key) {
    Head head = heads.get(key);
    return head != null && head.hasValue() ? head.version() : null;
  }

  /** One search answers for all keys of a bulk load into an empty range. */
  private void addAll(List<Bytes> keys, List<Bytes> missing) {
    if (keys.isEmpty()) {
      return;
    }
    KeyRange span = new KeyRange(Collections.min(keys), Collections.max(keys).next());
    if (Ingestion.isEmpty(stored, span)) {
      empty.add(span);
    } else {
      keys.forEach(key -> addIfMissing(key, missing));
    }
  }

  private void addIfMissing(Bytes key, List<Bytes> missing) {
    if (known(key) == null) {
      missing.add(key);
    }
  }

  @Override
  public Version newest(Bytes key) {
    return stored.newest(key);
  }

  @Override
  public Version head(Bytes key) {
    Head head = known(key);
    return (head != null ? head : remember(key, stored.heads(List.of(key)).get(0))).version();
  }

  @Override
  public Version at(Bytes key, long revision) {
    return stored.at(key, revision);
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return stored.keyCursor(range, revision, values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return stored.scanReverse(range, revision, values);
  }
}
