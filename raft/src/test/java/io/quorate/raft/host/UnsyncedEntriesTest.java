package io.quorate.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryPool;
import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsyncedEntriesTest {
  private final MemoryPool memory = new MemoryPool("entries", 100, Duration.ZERO);
  private final UnsyncedEntries.Totals totals = new UnsyncedEntries.Totals(memory);
  private long synced = 1;
  private final UnsyncedEntries entries = new UnsyncedEntries(totals, () -> synced);

  private static LogEntry entry(long index, int bytes) {
    return new LogEntry(index, 1, Bytes.wrap(new byte[bytes]));
  }

  @Test
  void appliedEntriesAreCountedUntilTheyAreSyncedOrTheReplicaStops() {
    entries.onApplied(List.of(entry(1, 1), entry(2, 2), entry(3, 4)));
    assertThat(memory.used()).isEqualTo(6);

    synced = 2;
    entries.onSynced();
    assertThat(memory.used()).isEqualTo(4);

    entries.end();
    entries.onApplied(List.of(entry(4, 8)));
    assertThat(memory.used()).isZero();
  }

  @Test
  void onlyTheReplicasThatAreFurthestBehindAreFull() {
    UnsyncedEntries light = new UnsyncedEntries(totals, () -> 1);
    entries.onApplied(List.of(entry(2, 45)));
    assertThat(entries.isFull()).isFalse();

    light.onApplied(List.of(entry(2, 5)));
    assertThat(entries.isFull()).isTrue();
    assertThat(light.isFull()).isFalse();

    synced = 2;
    entries.onSynced();
    light.onApplied(List.of(entry(3, 45)));
    assertThat(entries.isFull()).isFalse();
    assertThat(light.isFull()).isTrue();
  }
}
