package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableTest {
  private static Table table() {
    Table table = new Table("%-6s %-10s %-7s %s")
        .row("name", "used", Table.text("ms", "time"), "labels")
        .row("a-long-name", Table.bytes(10_141_078_424L), Table.millis(126_392, ""), "100%");
    table.detail("a note that is longer than every column");
    return table.row("b", Table.bytes(7), Table.millis(15, ""), Table.text("{}", "-"));
  }

  @Test
  void aTerminalGetsUnitsInAlignedColumns() {
    assertThat(table().lines(true))
        .containsExactly(
            "name            used   time  labels",
            "a-long-name  9.4 GiB  2 min  100%",
            "  a note that is longer than every column",
            "b                7 B  15 ms  -");
  }

  @Test
  void aPipeGetsExactNumbersInTheFixedFormat() {
    assertThat(table().lines(false))
        .containsExactly(
            "name   used       ms      labels",
            "a-long-name 10141078424 126392  100%",
            "  a note that is longer than every column",
            "b      7          15      {}");
  }

  @ParameterizedTest
  @CsvSource({
    "0,0 B",
    "1023,1023 B",
    "1024,1.0 KiB",
    "1048575,1.0 MiB",
    "9223372036854775807,8.0 EiB"
  })
  void sizesAreRounded(long bytes, String expected) {
    assertThat(Table.bytes(bytes).readable()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "1999,1999 ms",
    "2600,3 s",
    "90000,90 s",
    "179000,3 min",
    "7200000,2 h",
    "250000000,3 d"
  })
  void durationsAreRounded(long millis, String expected) {
    assertThat(Table.millis(millis, "").readable()).isEqualTo(expected);
  }
}
