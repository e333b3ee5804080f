package io.quorate.region.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RegionId;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermChangesTest {
  private static final long FIRST = 5000;

  private final TermChanges changes = new TermChanges(FIRST);

  @Test
  void positionsOfOtherProcessesAreUnknown() {
    changes.add(new RegionId(7));
    assertThat(changes.since(FIRST)).hasValue(List.of(new RegionId(7)));
    assertThat(changes.since(changes.position())).hasValue(List.of());
    assertThat(changes.since(FIRST - 1)).isEmpty();
    assertThat(changes.since(changes.position() + 1)).isEmpty();
  }

  @Test
  void aListWithADroppedChangeIsUnknown() {
    for (int region = 1; region <= TermChanges.KEPT + 1; region++) {
      changes.add(new RegionId(region));
    }
    assertThat(changes.since(FIRST)).isEmpty();
    assertThat(changes.since(FIRST + 1).orElseThrow())
        .hasSize(TermChanges.KEPT)
        .startsWith(new RegionId(2))
        .endsWith(new RegionId(TermChanges.KEPT + 1));
  }
}
