package io.quorate.datamove.migrate;

import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.Session;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Keeps two processes from migrating into one cluster. Not thread-safe. */
final class MigrationLock {
  /** One for each attempt. A lease outlives its attempt if its revocation fails. */
  private final Set<Long> ownLeases = new HashSet<>();

  /**
   * Blocks until this process has the lock.
   *
   * @return empty after the timeout, if only a slow cluster or an earlier attempt was in the way
   * @throws BackupException after the timeout, if another process has the lock or waits for it
   */
  Optional<Held> acquire(QuorateClient client, Session session, Duration timeout)
      throws InterruptedException {
    ownLeases.add(session.id());
    Optional<Held> held = new FairLock(client, MigrationKeys.LOCK).acquire(session, timeout);
    if (held.isEmpty() && hasOtherProcess(client)) {
      throw new BackupException(
          "another process migrates into this cluster: stop it first, it can be continued here");
    }
    return held;
  }

  private boolean hasOtherProcess(QuorateClient client) {
    return client.range(KeyRange.prefix(MigrationKeys.LOCK)).join().kvs().stream()
        .anyMatch(waiter -> !ownLeases.contains(waiter.lease()));
  }
}
