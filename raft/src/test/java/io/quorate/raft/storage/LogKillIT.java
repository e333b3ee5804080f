package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.quorate.raft.GroupId;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that changes several logs while their segments are cleaned. Each log must then be
 * as it was after its last acknowledged change, or after the next one.
 */
@Timeout(120)
class LogKillIT {
  private static final int GROUPS = 4;
  private static final int KILLS = 8;

  @TempDir
  Path directory;

  /** State of a log as the writer reports it before and after each change. */
  private record Bounds(long first, long last, long term) {
    static Bounds parse(String[] words, int at) {
      return new Bounds(
          Long.parseLong(words[at]), Long.parseLong(words[at + 1]), Long.parseLong(words[at + 2]));
    }

    @Override
    public String toString() {
      return first + " " + last + " " + term;
    }
  }

  /** The writing process. Each group has its own thread. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] args) {
      PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
      RaftDatabase database = LogFixture.openWithSmallSegments(Path.of(args[0]));
      database.useSegments();
      for (int group = 1; group <= GROUPS; group++) {
        int id = group;
        Random random = new Random(Long.parseLong(args[1]) * GROUPS + group);
        new Thread(() -> change(database, id, random, out)).start();
      }
    }

    private static void change(RaftDatabase database, int group, Random random, PrintStream out) {
      SharedLogStorage log = LogFixture.log(database, group);
      Bounds now = boundsOf(log);
      while (true) {
        Bounds next = next(random, now);
        out.println(group + " " + now + " " + next + " .");
        if (next.last() > now.last()) {
          List<LogEntry> entries = new ArrayList<>();
          for (long index = now.last() + 1; index <= next.last(); index++) {
            entries.add(entry(group, index, now.term()));
          }
          require(log.appendEntries(entries) == entries.size());
        } else if (next.last() < now.last()) {
          require(log.truncateSuffix(next.last()));
        } else {
          require(log.truncatePrefix(next.first()));
          log.deleteCutRecords(Duration.ZERO);
        }
        now = next;
        out.println(group + " " + now + " " + now + " .");
      }
    }

    /**
     * Most logs are truncated often; the last one keeps its entries for long, so that they are
     * moved.
     */
    private static Bounds next(Random random, Bounds now) {
      long size = now.last() - now.first() + 1;
      int choice = random.nextInt(40);
      if (choice == 0 && size > 10) {
        return new Bounds(now.first(), now.last() - 1 - random.nextInt(5), now.term() + 1);
      }
      if (choice < 4 && size > 400) {
        return new Bounds(now.first() + random.nextInt((int) size - 5), now.last(), now.term());
      }
      return new Bounds(now.first(), now.last() + 1 + random.nextInt(8), now.term());
    }

    private static void require(boolean done) {
      if (!done) {
        throw new IllegalStateException("a change failed");
      }
    }
  }

  private static LogEntry entry(int group, long index, long term) {
    byte[] bytes = new byte[(int) (index * 131 % 1_500)];
    new Random(group * 1_000_003L + index).nextBytes(bytes);
    return LogFixture.data(index, term, bytes);
  }

  private static Bounds boundsOf(SharedLogStorage log) {
    long last = log.getLastLogIndex();
    long term =
        last == 0 ? 1 : Objects.requireNonNull(log.getEntry(last)).getId().getTerm() + 1;
    return new Bounds(log.getFirstLogIndex(), last, term);
  }

  @Test
  void logsAreCompleteAfterEachKill() throws Exception {
    for (int kill = 1; kill <= KILLS; kill++) {
      List<List<Bounds>> allowed = runAndKill(kill);
      try (RaftDatabase database = LogFixture.openWithSmallSegments(directory)) {
        for (int group = 1; group <= GROUPS; group++) {
          check(LogFixture.log(database, group), group, allowed.get(group - 1));
          new SharedMetaStorage(database, new GroupId(group), LogFixture.PEERS).load();
        }
      }
    }
  }

  private static void check(SharedLogStorage log, int group, List<Bounds> allowed) {
    assertThat(allowed).anySatisfy(bounds -> {
      assertThat(log.getFirstLogIndex()).isEqualTo(bounds.first());
      assertThat(log.getLastLogIndex()).isEqualTo(bounds.last());
    });
    for (long index = log.getFirstLogIndex(); index <= log.getLastLogIndex(); index++) {
      LogEntry entry = Objects.requireNonNull(log.getEntry(index));
      assertThat(entry.getData()).isEqualTo(entry(group, index, 1).getData());
      assertThat(entry.getId().getTerm()).isLessThanOrEqualTo(allowed.get(0).term());
    }
  }

  /** Returns for each group the state before and after its last change. */
  private List<List<Bounds>> runAndKill(int run) throws IOException, InterruptedException {

    List<List<Bounds>> allowed = new ArrayList<>();
    for (int group = 0; group < GROUPS; group++) {
      allowed.add(List.of());
    }
    int lines = 4_000 + new Random(run).nextInt(4_000);
    for (String[] words : KilledWriter.run(Writer.class, directory, run, lines)) {
      allowed.set(
          Integer.parseInt(words[0]) - 1, List.of(Bounds.parse(words, 1), Bounds.parse(words, 4)));
    }
    return allowed;
  }
}
