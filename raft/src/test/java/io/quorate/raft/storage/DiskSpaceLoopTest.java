package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ballast file and the reported states with a simulated disk. */
class DiskSpaceLoopTest {
  @TempDir
  Path directory;

  private final AtomicLong available = new AtomicLong(1_000_000);

  private DiskSpaceLoop open() {
    return DiskSpaceLoop.open(
        directory,
        SpaceConfig.defaults()
            .withBallast()
            .withReserve(OptionalLong.of(40_000))
            .withReader(data -> new DiskSpace(1_000_000, available.get())));
  }

  private long ballast() throws IOException {
    Path file = directory.resolve(BallastStore.FILE);
    return Files.exists(file) ? Files.size(file) : 0;
  }

  @Test
  void reportsEachChangeOnce() {
    List<Boolean> reports = new CopyOnWriteArrayList<>();
    try (DiskSpaceLoop disk = open()) {
      disk.onChange(reports::add);
      available.set(39_999);
      Awaitility.await().untilAsserted(() -> assertThat(reports).containsExactly(false, true));
      assertThat(disk.isFull()).isTrue();
      available.set(50_000);
      Awaitility.await()
          .untilAsserted(() -> assertThat(reports).containsExactly(false, true, false));
      assertThat(disk.isFull()).isFalse();
    }
  }

  @Test
  void theDiskIsFullWhileTheNextCompactionWouldNotFit() {
    AtomicLong compaction = new AtomicLong(90_000);
    available.set(100_000);
    try (DiskSpaceLoop disk = open()) {
      assertThat(disk.isFull()).isFalse();

      disk.reserveForCompaction(compaction::get);
      Awaitility.await().until(disk::isFull);

      compaction.set(70_000);
      Awaitility.await().until(() -> !disk.isFull());
    }
  }

  @Test
  void aFullDiskGetsTheBallastBeforeAnythingIsOpened() throws IOException {
    try (DiskSpaceLoop disk = open()) {
      assertThat(disk.isFull()).isFalse();
      assertThat(ballast()).isEqualTo(10_000);
    }
    available.set(0);
    try (DiskSpaceLoop disk = open()) {
      assertThat(disk.isFull()).isTrue();
      assertThat(ballast()).isZero();
      available.set(1_000_000);
      Awaitility.await().untilAsserted(() -> assertThat(ballast()).isEqualTo(10_000));
    }
  }

  @Test
  void aFailedReadingDoesNotEndTheLoop() {
    AtomicLong readings = new AtomicLong();
    try (DiskSpaceLoop disk = DiskSpaceLoop.open(
        directory, SpaceConfig.defaults().withReserve(OptionalLong.of(10)).withReader(data -> {
          if (readings.incrementAndGet() < 3) {
            throw new IOException("not now");
          }
          return new DiskSpace(100, 5);
        }))) {
      Awaitility.await().until(disk::isFull);
    }
  }
}
