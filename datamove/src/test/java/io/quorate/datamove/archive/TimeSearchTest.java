package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.model.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --to-time} and the default revision give the requested state, or fail. */
class TimeSearchTest {
  @TempDir
  Path directory;

  private static KeyValue change(long revision) {
    return new KeyValue(Bytes.utf8("k"), Bytes.EMPTY, 1, revision, revision, 0);
  }

  private static KeyValue at(long revision, long seconds) {
    return ArchiveRecord.checkpoint(revision, seconds * 1_000);
  }

  private void file(long from, KeyValue... records) {
    try (ChangeWriter out = new ArchiveStore(new DirectoryStorage(directory)).write(from)) {
      out.append(List.of(records));
    }
  }

  private long revisionAt(long seconds) {
    return ArchiveSource.revisionAt(
        new DirectoryStorage(directory), Instant.ofEpochSecond(seconds));
  }

  @Test
  void onlyTimesAtWhichTheArchiveWasCurrentHaveARevision() {
    file(1, at(1, 10), change(2), at(2, 12), at(2, 100), change(3), at(3, 102));
    // It was stopped, and caught up later.
    file(
        3,
        change(4),
        ArchiveRecord.checkpoint(4, ArchiveRecord.UNKNOWN_TIME),
        change(5),
        at(5, 200));
    // It was stopped for longer than the cluster kept the changes.
    file(9, at(9, 300), change(10), at(10, 302));

    assertThat(LongStream.of(11, 12, 50, 101, 301, 302).map(this::revisionAt))
        .containsExactly(1L, 2L, 2L, 2L, 9L, 10L);
    assertThatThrownBy(() -> revisionAt(9)).hasMessageContaining("starts after");
    assertThatThrownBy(() -> revisionAt(150)).hasMessageContaining("--to-revision between 3 and 5");
    assertThatThrownBy(() -> revisionAt(250)).hasMessageContaining("--to-revision between 5 and 9");
    assertThatThrownBy(() -> revisionAt(303)).hasMessageContaining("the archive ends at");
  }

  @Test
  void anArchiveThatLagsOrWasPausedIsNotCurrent() {
    long second = Duration.ofSeconds(1).toNanos();
    ArchiveClock clock = new ArchiveClock();
    clock.sample(100, 0);
    assertThat(clock.isCurrent(99, 0)).isFalse();
    LongStream.rangeClosed(1, 10).forEach(time -> clock.sample(100 + time, time * second));
    assertThat(clock.isCurrent(104, 10 * second)).isFalse();
    assertThat(clock.isCurrent(105, 10 * second)).isTrue();
    assertThat(clock.isCurrent(110, 60 * second)).isFalse();
    clock.sample(500, 60 * second);
    assertThat(clock.isCurrent(499, 60 * second)).isFalse();
    assertThat(clock.isCurrent(500, 60 * second)).isTrue();
  }
}
