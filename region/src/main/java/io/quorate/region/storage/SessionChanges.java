package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * The changes of keys that an {@link ApplySession} lists: for the change index, and for watchers.
 * Not thread-safe.
 */
final class SessionChanges {
  private final StoreDatabase database;
  private final boolean recordsReplaced;
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<Mutation> events = new ArrayList<>();

  /**
   * For each mutation that is a put, the version that it replaces, if the change index records
   * them.
   */
  private final List<Version> replaced = new ArrayList<>();

  private final List<KeyRange> omitted = new ArrayList<>(0);

  SessionChanges(StoreDatabase database) {
    this.database = database;
    this.recordsReplaced = database.heads() != null;
  }

  /**
   * @param before the state without the mutation
   * @param restored whether the version belongs to the past, and is no event
   */
  void add(Mutation mutation, VersionSource before, boolean restored) {
    replaced.add(
        recordsReplaced && mutation.version().isLive()
            ? before.head(mutation.key())
            : Version.NONE);
    mutations.add(mutation);
    if (mutation.omitsValue()) {
      omitted.add(KeyRange.single(mutation.key()));
    } else if (!restored) {
      events.add(mutation);
    }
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
      Mutation mutation = mutations.get(i);
      Version version = mutation.version();
      batch
          .get()
          .put(
              database.changesId(),
              ChangeRecord.key(region, version.modRevision(), version.sub()),
              recordsReplaced && version.isLive()
                  ? ChangeRecord.encode(mutation, replaced.get(i))
                  : ChangeRecord.encode(mutation));
    }
  }
}
