package io.quorate.lab.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lab.requests.Row.Client;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowTest {
  @Test
  void aRatioNeedsBothRates() {
    Row row = new Row(
        12,
        RequestKind.TWO_PUTS,
        64,
        Map.of(Client.ETCD, 4000.0, Client.ETCD_API, 0.0, Client.SDK, 5000.0));

    assertThat(row.markdown())
        .isEqualTo("| 12 | two-puts | 64 | 4,000 | 0 | 0.00 | 5,000 | 1.25 | – | – |");
  }
}
