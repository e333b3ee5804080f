package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process whose groups apply entries without the write-ahead log, while they vote, truncate
 * their logs and suspend the bypass. Each group must be able to replay what it has lost.
 */
@Timeout(600)
class WalBypassKillIT {
  private static final int GROUPS = 3;
  private static final int KILLS = Integer.getInteger("quorate.kills", 6);
  private static final long BYPASS_AFTER_BYTES = 32 << 10;

  @TempDir
  Path directory;

  /** The writing process. Each group has its own thread. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] args) {
      Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
      RaftDatabase database = ReplayedGroup.openDatabase(Path.of(args[0]), BYPASS_AFTER_BYTES);
      for (int id = 1; id <= GROUPS; id++) {
        int own = id;
        ReplayedGroup group = new ReplayedGroup(database, id);
        Random random = new Random(Long.parseLong(args[1]) * GROUPS + id);
        new Thread(() -> change(own, group, random)).start();
      }
    }

    private static void change(int id, ReplayedGroup group, Random random) {
      while (true) {
        group.randomStep(random);
        System.out.println(id + " " + group.lastIndex() + " " + group.term() + " .");
      }
    }
  }

  @Test
  void lostDataCanBeReplayedAfterEachKill() throws Exception {
    long replayed = 0;
    for (int kill = 1; kill <= KILLS; kill++) {
      int lines = 1_000 + new Random(kill).nextInt(1_000);
      Map<Long, String[]> newest = new HashMap<>();
      for (String[] words : KilledWriter.run(Writer.class, directory, kill, lines)) {
        newest.put(Long.parseLong(words[0]), words);
      }
      try (RaftDatabase database = ReplayedGroup.openDatabase(directory, BYPASS_AFTER_BYTES)) {
        for (Map.Entry<Long, String[]> reported : newest.entrySet()) {
          ReplayedGroup group = new ReplayedGroup(database, reported.getKey());
          assertThat(group.lastIndex())
              .isGreaterThanOrEqualTo(Long.parseLong(reported.getValue()[1]));
          assertThat(group.term())
              .isGreaterThanOrEqualTo(Long.parseLong(reported.getValue()[2]));
          replayed += group.lastIndex() - group.applied();
        }
      }
    }
    assertThat(replayed).isPositive();
  }
}
