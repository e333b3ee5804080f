package io.quorate.datamove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.placement.HistoryClient;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.mirror.ClusterTarget;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.model.Bytes;
import io.quorate.model.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies keys with a time to live by a backup and by a mirror. */
class TimesToLiveIT {
  private static final Bytes LONG = Bytes.utf8("long");
  private static final Bytes SHORT = Bytes.utf8("short");
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void copiesKeepTheTimeAndARestoredKeyEndsOnlyAfterItsRestore(@TempDir Path backup)
      throws Exception {
    try (TestCluster source = TestCluster.start();
        TestCluster target = TestCluster.start()) {
      BlockingClient from = source.client().blocking();
      BlockingClient to = target.client().blocking();
      from.put(LONG, LONG, HOUR);
      new BackupLoop(source.client(), backup, 1, 0, line -> {}).run();
      new RestoreLoop(target.client(), backup, 1, 0, false, line -> {}).run();
      assertThat(to.get(LONG)).isEqualTo(from.get(LONG));

      MirrorLoop.Settings settings =
          new MirrorLoop.Settings("default", Bytes.EMPTY, Bytes.utf8("mirror/"), HOUR);
      try (Background mirror = new Background(new MirrorLoop(
          source.client(), new ClusterTarget(target.client()), settings, line -> {})::run)) {
        mirror.until(() -> to.get(Bytes.utf8("mirror/long"))
            .filter(kv -> kv.ttlMillis() == HOUR.toMillis())
            .isPresent());
      }

      // A restore is refused while the mirror holds its barrier.
      HistoryClient history = source.client().placement().history();
      history
          .show()
          .join()
          .getBarriersList()
          .forEach(held -> history.release(held.getName()).join());
      long revision = from.snapshot().revision();
      BarrierKeeper restore =
          BarrierKeeper.hold(history, Protocol.RESTORE_BARRIER, "test", revision, HOUR);
      source
          .client()
          .restore(
              List.of(new KeyValue(SHORT, SHORT, revision, revision, 1, 0, /* ttlMillis= */ 1)))
          .join();
      // A later key of the same region ends first.
      Bytes later = SHORT.next();
      from.put(later, later, Duration.ofMillis(500));
      await().atMost(TestCluster.TIMEOUT).until(() -> from.get(later).isEmpty());
      assertThat(from.get(SHORT)).isPresent();
      restore.close();
      await().atMost(TestCluster.TIMEOUT).until(() -> from.get(SHORT).isEmpty());
    }
  }
}
