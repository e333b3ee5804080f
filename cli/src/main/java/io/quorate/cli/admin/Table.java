package io.quorate.cli.admin;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cli.option.StandardOutput;
import io.quorate.cli.text.Units;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints rows in columns. A terminal gets units, and columns as wide as their content. Any other
 * output gets exact numbers in a fixed format, on which scripts rely. Not thread-safe.
 */
final class Table {
  /**
   * A value in its two forms.
   *
   * @param number whether its column is aligned to the right on a terminal
   */
  record Cell(String piped, String readable, boolean number) {}

  private record Row(List<Cell> cells, List<String> details) {}

  private final String pipedFormat;
  private final List<Row> rows = new ArrayList<>();
  private final Map<Integer, String> lastColumn = new HashMap<>();

  /** @param pipedFormat format of a row, with one {@code %s} for each column */
  Table(String pipedFormat) {
    this.pipedFormat = pipedFormat;
  }

  static Cell text(String piped, String readable) {
    return new Cell(piped, readable, /* number= */ false);
  }

  static Cell bytes(long bytes) {
    return new Cell(Long.toString(bytes), Units.size(bytes), /* number= */ true);
  }

  static Cell millis(long millis, String pipedUnit) {
    return new Cell(
        millis + pipedUnit, Units.duration(Duration.ofMillis(millis)), /* number= */ true);
  }

  /** Adds a row. A value that is no {@link Cell} has the same text in both forms. */
  Table row(Object... values) {
    rows.add(new Row(Stream.of(values).map(Table::cell).toList(), new ArrayList<>()));
    return this;
  }

  /**
   * Sets the cell of the last row in a further column. That column is left out unless a row below
   * the titles has a text in it.
   */
  @CanIgnoreReturnValue
  Table last(String text) {
    lastColumn.put(rows.size() - 1, text);
    return this;
  }

  private static Cell cell(Object value) {
    return value instanceof Cell cell
        ? cell
        : new Cell(value.toString(), value.toString(), value instanceof Number);
  }

  /** Adds an indented line below the last row. */
  void detail(String text) {
    rows.get(rows.size() - 1).details.add("  " + text);
  }

  void print(PrintWriter out) {
    lines(StandardOutput.isTerminal(out)).forEach(out::println);
  }

  List<String> lines(boolean terminal) {
    String format = terminal ? fittedFormat() : pipedFormat;
    List<String> lines = new ArrayList<>();
    boolean further = lastColumn.entrySet().stream()
        .anyMatch(cell -> cell.getKey() > 0 && !cell.getValue().isEmpty());
    for (int number = 0; number < rows.size(); number++) {
      Row row = rows.get(number);
      String last = lastColumn.getOrDefault(number, "");
      String line = String.format(
              Locale.ROOT,
              format,
              row.cells.stream().map(terminal ? Cell::readable : Cell::piped).toArray())
          + (further ? "  " + (last.isEmpty() ? "-" : last) : "");
      lines.add(terminal ? line.stripTrailing() : line);
      lines.addAll(row.details);
    }
    return lines;
  }

  private String fittedFormat() {
    List<String> formats = new ArrayList<>();
    for (int column = 0; !rows.isEmpty() && column < rows.get(0).cells.size(); column++) {
      int width = 1;
      boolean numbers = false;
      for (Row row : rows) {
        width = Math.max(width, row.cells.get(column).readable.length());
        numbers |= row.cells.get(column).number;
      }
      formats.add((numbers ? "%" : "%-") + width + "s");
    }
    return String.join("  ", formats);
  }
}
