package io.quorate.region.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NamespaceSplitsTest {
  private static final Bytes FIRST = NamespaceKeys.prefix(1);
  private static final Bytes SECOND = NamespaceKeys.prefix(2);
  private static final Bytes KEY = Bytes.utf8("k");

  private static boolean allows(KeyRange region, boolean free, Bytes... keys) {
    Split split = new Split(
        new RegionEpoch(1, 1),
        Stream.of(keys)
            .map(key -> new Split.NewRegion(key, new RegionId(7), List.of()))
            .toList());
    return NamespaceSplits.refusal(split, region, range -> free).isEmpty();
  }

  @Test
  void aNamespaceBeginsOnlyInAFreeRange() {
    assertThat(allows(KeyRange.ALL, true, FIRST, SECOND)).isTrue();
    assertThat(allows(KeyRange.ALL, false, FIRST, SECOND)).isFalse();
    assertThat(allows(KeyRange.of(FIRST, Bytes.EMPTY), true, SECOND)).isTrue();
  }

  @Test
  void aKeyOfDefaultNeverStartsTheRegionOfANamespace() {
    assertThat(allows(KeyRange.ALL, true, FIRST.concat(KEY))).isFalse();
    assertThat(allows(KeyRange.ALL, true, KEY, FIRST)).isFalse();
    assertThat(allows(KeyRange.of(FIRST, Bytes.EMPTY), true, FIRST.concat(KEY))).isFalse();
  }

  @Test
  void defaultSplitsAtReservedKeysOnlyWithoutNamespaces() {
    assertThat(allows(KeyRange.ALL, false, NamespaceKeys.RESERVED)).isTrue();
    assertThat(allows(NamespaceKeys.range(0), true, NamespaceKeys.RESERVED)).isFalse();
    assertThat(allows(NamespaceKeys.range(0), false, KEY)).isTrue();
  }

  @Test
  void aNamespaceSplitsAtItsOwnKeys() {
    assertThat(allows(NamespaceKeys.range(1), false, FIRST.concat(KEY))).isTrue();
  }
}
