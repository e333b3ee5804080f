package io.quorate.client.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which replica a client tries first for a region that was just created by a split. */
class RoutingTableTest {
  private static final Bytes SPLIT_KEY = Bytes.utf8("m");

  private static final Route WHOLE = Route.of(
      new RegionDescriptor(
          new RegionId(1),
          KeyRange.ALL,
          new RegionEpoch(1, 1),
          List.of(Peer.voter(1, 11), Peer.voter(2, 12), Peer.voter(3, 13))),
      Peer.voter(2, 12),
      7);

  private static RegionDescriptor child(Peer... peers) {
    return new RegionDescriptor(
        new RegionId(2),
        KeyRange.of(Bytes.EMPTY, SPLIT_KEY),
        new RegionEpoch(2, 1),
        List.of(peers));
  }

  private static Route found(RoutingTable table) {
    return Objects.requireNonNull(table.find(Bytes.EMPTY));
  }

  private static @Nullable Peer leader(RegionDescriptor child, @Nullable Peer reported) {
    return found(RoutingTable.EMPTY.with(WHOLE).with(Route.of(child, reported, 0)))
        .leader();
  }

  @Test
  void childIsRoutedToTheLeaderOfItsParent() {
    RegionDescriptor child = child(Peer.voter(1, 21), Peer.voter(2, 22), Peer.voter(3, 23));
    assertThat(leader(child, null)).isEqualTo(Peer.voter(2, 22));
    Route guessed = found(RoutingTable.EMPTY.with(WHOLE).with(Route.of(child, null, 0)));
    assertThat(guessed.term()).isZero();
  }

  @Test
  void reportedValueIsNotAnEstimate() {
    RegionDescriptor child = child(Peer.voter(1, 21), Peer.voter(2, 22), Peer.voter(3, 23));
    assertThat(leader(child, Peer.voter(3, 23))).isEqualTo(Peer.voter(3, 23));
    // A known leader replaces a guessed one, even with a small term.
    RoutingTable guessed = RoutingTable.EMPTY.with(WHOLE).with(Route.of(child, null, 0));
    assertThat(found(guessed.with(Route.of(child, Peer.voter(1, 21), 6))).leader())
        .isEqualTo(Peer.voter(1, 21));
  }

  @Test
  void noGuessWhereThatStoreHasNoneOfTheChild() {
    assertThat(leader(child(Peer.voter(1, 21), Peer.voter(3, 23), Peer.voter(4, 24)), null))
        .isNull();
  }
}
