package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * The changes of keys that an {@link ApplySession} lists: for the change index, and for watchers.
 * Not thread-safe.
 */
final class SessionChanges {
  private final StoreDatabase database;
  private final StoredVersions stored;
  private final PendingVersions pending;
  private final boolean recordsReplaced;
  private final boolean recordsLengths;
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<Mutation> events = new ArrayList<>();

  /** For each mutation, its entry in the change index. */
  private final List<byte[]> entries = new ArrayList<>();

  private final List<KeyRange> omitted = new ArrayList<>(0);

  SessionChanges(SharedStore store, StoredVersions stored, PendingVersions pending) {
    this.database = store.database();
    this.stored = stored;
    this.pending = pending;
    this.recordsLengths = store.storesCounters();
    this.recordsReplaced = database.heads() != null;
  }

  /**
   * Adds a mutation that is not pending yet.
   *
   * @param restored whether the version belongs to the past, and is no event
   */
  void add(Mutation mutation, boolean restored) {
    entries.add(entry(mutation));
    mutations.add(mutation);
    if (mutation.omitsValue()) {
      omitted.add(KeyRange.single(mutation.key()));
    } else if (!restored) {
      events.add(mutation);
    }
  }

  private byte[] entry(Mutation mutation) {
    if (!recordsReplaced || !mutation.version().isLive()) {
      return ChangeRecord.encode(mutation);
    }
    Version replaced = pending.head(mutation.key());
    return ChangeRecord.encode(
        mutation,
        replaced,
        recordsLengths && replaced.isLive() ? valueBytes(mutation.key()) : OptionalInt.empty());
  }

  /** Returns the length of a live key's value; empty if that needs a disk read. */
  private OptionalInt valueBytes(Bytes key) {
    Version added = pending.added(key, VersionSource.NEWEST);
    if (added != null) {
      return omitted.isEmpty() ? OptionalInt.of(added.value().length()) : OptionalInt.empty();
    }
    Head head = stored.known(key);
    return head == null ? OptionalInt.empty() : OptionalInt.of(head.valueBytes());
  }

  List<Mutation> mutations() {
    return Collections.unmodifiableList(mutations);
  }

  /** Returns the mutations that watchers can receive from memory. */
  List<Mutation> events() {
    return Collections.unmodifiableList(events);
  }

  /** Returns the keys whose new versions {@linkplain Mutation#omitsValue omit their values}. */
  List<KeyRange> omitted() {
    return Collections.unmodifiableList(omitted);
  }

  /** Adds the entries of the change index. */
  void write(RegionId region, Supplier<WriteBatchEncoder> batch) {
    for (int i = 0; i < mutations.size(); i++) {
      Version version = mutations.get(i).version();
      batch
          .get()
          .put(
              database.changesId(),
              ChangeRecord.key(region, version.modRevision(), version.sub()),
              entries.get(i));
    }
  }
}
