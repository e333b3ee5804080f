package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Golden;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Records and snapshots of the placement driver have the bytes that earlier builds wrote. */
class PlacementFormatsTest {
  @TestFactory
  Stream<DynamicTest> formatsAreUnchanged() throws IOException {
    return Golden.tests(PlacementSamples.all());
  }

  @Test
  void everyKindOfRecordHasASample() {
    assertThat(PlacementSamples.all())
        .<Class<?>>extracting(sample -> sample.value().getClass())
        .contains(PlacementRecord.class.getPermittedSubclasses());
  }
}
