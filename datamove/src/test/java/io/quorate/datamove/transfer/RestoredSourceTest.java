package io.quorate.datamove.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.InboundCopy;
import org.junit.jupiter.api.Test;

class RestoredSourceTest {
  /** PD has this text from every restore since release 0.8. Archives and --resume rely on it. */
  @Test
  void theStoredTextStays() {
    String stored = "12 keys at revision 34 of cluster 56ab";
    RestoredSource source = new RestoredSource(12, 34, "56ab");
    assertThat(source.text()).isEqualTo(stored);
    assertThat(RestoredSource.of(InboundCopy.newBuilder().setSource(stored).build()))
        .contains(source);
  }
}
