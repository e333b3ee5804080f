package io.quorate.client.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.HeldBarrier;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BarrierConflictsTest {
  private static Optional<String> conflict(String name, String held) {
    return BarrierConflicts.of(
        name, List.of(HeldBarrier.newBuilder().setName(held).setOwner("other").build()));
  }

  @Test
  void copiesIntoAndOutOfAClusterExcludeEachOther() {
    assertThat(conflict("restore", "changes-archive#1@5").orElseThrow())
        .contains("safepoint release changes-archive#1@5");
    assertThat(conflict("migration", "snapshot-1f")).isPresent();
    assertThat(conflict("backup-1f", "restore@7")).isPresent();
    assertThat(conflict("changes-mirror", "migration@1")).isPresent();
  }

  @Test
  void otherBarriersDoNotConflict() {
    assertThat(conflict("restore", "restore@7")).isEmpty();
    assertThat(conflict("restore", "operator")).isEmpty();
    assertThat(conflict("backup-1f", "changes-archive@5")).isEmpty();
    assertThat(conflict("backup-1f", "restore-drill")).isEmpty();
  }
}
