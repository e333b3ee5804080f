package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.transfer.Retries;
import io.quorate.datamove.transfer.TargetHistory;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a restore of some keys can continue: its target has only keys of an earlier run, and
 * no client has changed or deleted one since. Used once. Blocks.
 */
final class PrefixResume {
  private final KvClient client;
  private final KeyRange range;
  private long present;
  private long missing;
  private long firstRevision = Long.MAX_VALUE;

  PrefixResume(KvClient client, KeyRange range) {
    this.client = client;
    this.range = range;
  }

  /** Compares keys of the source, under their names in the target. */
  void compare(List<KeyValue> kvs, Retries retries) {
    List<Optional<KeyValue>> found =
        retries.call(() -> kvs.stream().map(kv -> client.get(kv.key())).toList().stream()
            .map(CompletableFuture::join)
            .toList());
    for (int i = 0; i < kvs.size(); i++) {
      Optional<KeyValue> live = found.get(i);
      if (live.isEmpty()) {
        missing++;
      } else if (live.get().value().equals(kvs.get(i).value())) {
        present++;
        firstRevision = Math.min(firstRevision, live.get().createRevision());
      } else {
        throw inUse("key " + kvs.get(i).key() + " has another value than in the source");
      }
    }
  }

  /** Called after all keys were compared. */
  void finish(Retries retries) {
    if (missing == 0) {
      return;
    }
    if (retries.join(() -> client.count(range)) > present) {
      throw inUse("the prefix has keys that the source lacks");
    }
    if (firstRevision
        < retries.join(client.base().placement().oracle()::current).compacted()) {
      throw inUse("the history of the prefix is compacted, and clients may have deleted keys");
    }
    if (present > 0 && !TargetHistory.deletions(client, range, firstRevision).isEmpty()) {
      throw inUse("keys of the prefix were deleted");
    }
  }

  static BackupException inUse(String sign) {
    return new BackupException(
        sign
            + ", so the restore does not continue: delete the keys of the prefix first, or choose another --into-prefix");
  }
}
