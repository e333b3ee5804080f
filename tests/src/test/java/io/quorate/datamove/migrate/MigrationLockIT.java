package io.quorate.datamove.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.Session;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Lets the wait for the lock of a migration time out, with and without another process. */
class MigrationLockIT {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final long TTL_SECONDS = 300;

  @Test
  void onlyAnotherProcessEndsTheMigration() throws InterruptedException {
    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).replicas(1).start()) {
      QuorateClient client = cluster.client();
      MigrationLock lock = new MigrationLock();
      Session earlier = client.leases().session(TTL_SECONDS).join();
      Session retry = client.leases().session(TTL_SECONDS).join();
      assertThat(lock.acquire(client, earlier, LONG)).isPresent();

      assertThat(lock.acquire(client, retry, SHORT)).isEmpty();
      try (Session other = client.leases().session(TTL_SECONDS).join()) {
        assertThatThrownBy(() -> new MigrationLock().acquire(client, other, SHORT))
            .isInstanceOf(BackupException.class)
            .hasMessageContaining("another process migrates");
      }

      earlier.close();
      assertThat(lock.acquire(client, retry, LONG)).isPresent();
    }
  }
}
