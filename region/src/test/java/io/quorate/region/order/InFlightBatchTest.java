package io.quorate.region.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Put;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightBatchTest {
  private static final Footprint A = Footprint.of(Bytes.utf8("a"));
  private static final Footprint B = Footprint.of(Bytes.utf8("b"));
  private static final Footprint ALL = Footprint.of(KeyRange.ALL);

  private static InFlightBatch writing(String key, long newestKnown) {
    Put put = Put.of(Bytes.utf8(key), Bytes.EMPTY);
    return InFlightBatch.awaitingRevisions(3, newestKnown, List.of(Footprint.writesOf(put)));
  }

  @Test
  void pendingRevisionRequestBlocksReadsAboveTheKnownRevision() {
    InFlightBatch inFlightBatch = writing("a", 10);

    assertThat(inFlightBatch.blocks(3, 10, 0, A)).isFalse();
    assertThat(inFlightBatch.blocks(3, 11, 0, A)).isTrue();
    assertThat(inFlightBatch.blocks(3, 11, 0, B)).isFalse();
    assertThat(inFlightBatch.blocks(3, 11, 0, ALL)).isTrue();
  }

  @Test
  void knownRevisionsUnblockEarlierReads() {
    InFlightBatch inFlightBatch = writing("a", 10);

    inFlightBatch.onRevisionsAssigned(20, 22);

    assertThat(inFlightBatch.blocks(3, 19, 0, A)).isFalse();
    assertThat(inFlightBatch.blocks(3, 20, 0, A)).isTrue();
  }

  @Test
  void nothingOfAnEarlierTermHoldsBack() {
    assertThat(writing("a", 10).blocks(4, 100, 0, A)).isFalse();
  }

  @Test
  void appliedWritesBlockNothing() {
    InFlightBatch inFlightBatch = writing("a", 10);
    inFlightBatch.onRevisionsAssigned(20, 22);

    assertThat(inFlightBatch.blocks(3, 30, 21, A)).isTrue();
    assertThat(inFlightBatch.blocks(3, 30, 22, A)).isFalse();
  }

  @Test
  void revisionBelowAKnownOneIsAnOracleFailure() {
    InFlightBatch inFlightBatch = writing("a", 10);

    assertThatThrownBy(() -> inFlightBatch.onRevisionsAssigned(10, 10))
        .isInstanceOf(IllegalStateException.class);
  }
}
