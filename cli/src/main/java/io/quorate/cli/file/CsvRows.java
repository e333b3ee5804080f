package io.quorate.cli.file;

import io.quorate.cli.file.ReadOptions.Choice;
import io.quorate.cli.file.ReadOptions.Part;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the keys of a table. Its header names the columns and shows the separator. Used once. */
final class CsvRows {
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
  private static final int MAX_LINES_ABOVE_HEADER = 20;
  private static final int MAX_HEADER_CHARS = 64 << 10;
  private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\ufeff?\"?sep=.?\"?");
  private static final Pattern COMMENT = Pattern.compile("#+\\s");
  private static final Pattern PADDING = Pattern.compile("^\ufeff?\\h|\\h$");

  /** A field of the line below the header of a table in Markdown or from a database shell. */
  private static final Pattern RULE = Pattern.compile("\\s*+(:?-[-+]*+:?|={3,}+)?\\s*+");

  private final TextInput text;
  private final ReadOptions options;
  private final KeyFormat.Sink sink;
  private final Set<Part> warned = EnumSet.noneOf(Part.class);

  /** A line up to the header. */
  private record Line(long number, String text) {
    /** Divides it at the separators outside of quotes. */
    List<String> fields(char separator) {
      List<String> fields = new ArrayList<>();
      boolean quoted = false;
      int start = 0;
      for (int i = 0; i < text.length(); i++) {
        quoted ^= text.charAt(i) == '"';
        if (!quoted && text.charAt(i) == separator) {
          fields.add(text.substring(start, i));
          start = i + 1;
        }
      }
      fields.add(text.substring(start));
      return fields;
    }
  }

  CsvRows(TextInput text, ReadOptions options, KeyFormat.Sink sink) {
    this.text = text;
    this.options = options;
    this.sink = sink;
  }

  void read() throws IOException {
    List<Line> above = new ArrayList<>();
    while (text.peek() >= 0 && above.size() <= MAX_LINES_ABOVE_HEADER) {
      Line line = nextLine();
      for (char separator : SEPARATORS) {
        Optional<CsvHeader> header = CsvHeader.of(line.fields(separator), options);
        if (header.isPresent()) {
          skip(above, header.get(), separator);
          readRows(adopt(header.get(), line.number()), separator, shownBy(line, separator));
          return;
        }
      }
      if (!line.text().chars().allMatch(c -> c <= ' ' || SEPARATORS.contains((char) c))
          && !(line.text().startsWith("#") && options.removes(Part.COMMENTS))
          && !SEPARATOR_LINE.matcher(line.text()).lookingAt()) {
        above.add(line);
      }
    }
    if (!above.isEmpty()) {
      throw noHeader(above);
    }
  }

  /** Completes the options by the notation of the header. */
  private ReadOptions shownBy(Line header, char separator) {
    boolean padded = header.fields(separator).stream()
        .anyMatch(name -> !name.isBlank() && PADDING.matcher(name).find());
    ReadOptions shown = options.assuming(Part.BLANKS, padded ? Choice.REMOVE : Choice.KEEP);
    // Many programs write tabs and never quote. A quoted header shows that this one does.
    return separator == '\t' && !header.text().contains("\"")
        ? shown
        : shown.assuming(Part.QUOTES, Choice.REMOVE);
  }

  private InvalidLineException noHeader(List<Line> lines) {
    Line likely = lines.stream()
        .filter(line -> line.text().chars().anyMatch(c -> SEPARATORS.contains((char) c)))
        .findFirst()
        .orElse(lines.get(0));
    return new InvalidLineException(
        likely.number(),
        "no header names the columns '" + options.keyColumn() + "' and '"
            + options.valueColumn() + "'; found '" + UnicodeText.excerpt(likely.text())
            + "'. Add a header, or choose columns with --key-column and --value-column");
  }

  private Line nextLine() throws IOException {
    long number = text.line();
    StringBuilder line = new StringBuilder();
    for (int c = text.read(); c >= 0 && c != '\n' && c != '\r'; c = text.read()) {
      if (line.length() == MAX_HEADER_CHARS) {
        throw new InvalidLineException(
            number,
            "expected a header, found a line of more than " + MAX_HEADER_CHARS + " characters");
      }
      line.append((char) c);
    }
    if (text.peek() == '\n') {
      text.read();
    }
    return new Line(number, line.toString());
  }

  private void skip(List<Line> above, CsvHeader header, char separator) {
    for (Line line : above) {
      List<String> row = line.fields(separator);
      String shown = "'" + UnicodeText.excerpt(line.text()) + "'";
      if (header.fits(row)
          && (options.keeps(Part.COMMENTS) || !COMMENT.matcher(line.text()).lookingAt())
          && !row.get(header.key()).isBlank()
          && !row.get(header.value()).isBlank()) {
        throw new InvalidLineException(
            line.number(),
            shown + " is above the header, but may be a key and a value: move or delete it");
      }
      sink.warn("line " + line.number() + ": skipped " + shown + " above the header");
    }
  }

  private CsvHeader adopt(CsvHeader header, long line) {
    try {
      header.requireUnique();
    } catch (IllegalArgumentException e) {
      throw new InvalidLineException(line, e.getMessage());
    }
    if (!header.ignored().isEmpty()) {
      sink.warn("line " + line + ": not imported: "
          + UnicodeText.excerpt(String.join(", ", header.ignored())));
    }
    return header;
  }

  private void readRows(CsvHeader first, char separator, ReadOptions notation) throws IOException {
    CsvFields rows = new CsvFields(text, separator, notation);
    CsvHeader header = first;
    boolean mayBeRule = text.peek() != '"';
    for (List<String> row = rows.next(); !row.isEmpty(); row = rows.next()) {
      boolean rule = mayBeRule && !header.marksAsData(row) && isRule(row, separator);
      mayBeRule = false;
      // In Markdown, a rule is required. Elsewhere the row might be a key.
      if (rule && separator != '|') {
        sink.warn("line " + rows.line()
            + ": skipped the rule below the header; if it is a key, put it in quotes");
      }
      if (rule || isEmpty(row, header)) {
        continue;
      }
      Optional<CsvHeader> repeated = header.marksAsData(row) || options.keeps(Part.REPEATED_HEADERS)
          ? Optional.empty()
          : CsvHeader.of(row, options);
      try {
        if (repeated.isPresent()) {
          header = repeat(header, repeated.get(), rows.line());
          mayBeRule = text.peek() != '"';
        } else if (!rows.beganWithHash() || !skipsComment(row, rows.line())) {
          accept(header, row, rows.line());
          if (rows.wasPadded(header.key()) || rows.wasPadded(header.value())) {
            warnOnce(
                Part.BLANKS,
                rows.line(),
                notation.removes(Part.BLANKS)
                    ? "blanks around fields are removed, as in the header; --blanks keep stores them"
                    : "blanks around fields are stored; --blanks remove leaves them out");
          }
        }
      } catch (IllegalArgumentException e) {
        throw new InvalidLineException(rows.line(), e.getMessage());
      }
    }
  }

  /**
   * Returns the header of the further rows. Only the user can say that a row changes the columns.
   */
  private CsvHeader repeat(CsvHeader header, CsvHeader repeated, long line) {
    if (!repeated.equals(header) && options.isOpen(Part.REPEATED_HEADERS)) {
      throw new IllegalArgumentException(
          "the row has the names of the columns in other places: give --repeated-headers keep if it is"
              + " data, or --repeated-headers remove if it is the header of the rows after it");
    }
    if (options.isOpen(Part.REPEATED_HEADERS)) {
      sink.warn("line " + line + ": skipped a repeated header; --repeated-headers keep imports it");
    }
    return repeated.equals(header) ? header : adopt(repeated, line);
  }

  /** Decides on a row that begins with {@code #}. */
  private boolean skipsComment(List<String> row, long line) {
    if (options.keeps(Part.COMMENTS)) {
      return false;
    }
    String shown = "'" + UnicodeText.excerpt(row.get(0)) + "'";
    if (row.size() == 1) {
      sink.warn("line " + line + ": skipped the comment " + shown);
      return true;
    }
    if (COMMENT.matcher(row.get(0)).lookingAt()) {
      throw new IllegalArgumentException(
          shown + " may begin a comment or be data: give --comments remove or --comments keep");
    }
    warnOnce(
        Part.COMMENTS,
        line,
        shown + " is imported; --comments remove leaves out lines that begin with #");
    return false;
  }

  private void warnOnce(Part part, long line, String message) {
    if (options.isOpen(part) && warned.add(part)) {
      sink.warn("line " + line + ": " + message);
    }
  }

  /** A single dash for key and value is data, unless it stands between the bars of Markdown. */
  private static boolean isRule(List<String> row, char separator) {
    return row.stream().allMatch(field -> RULE.matcher(field).matches())
        && (separator == '|' || row.stream().filter(field -> !field.isBlank()).count() > 1)
        && row.stream()
            .anyMatch(field -> field.strip().length() > 1
                || (separator == '|' && row.get(0).isBlank() && !field.isBlank()));
  }

  /** Spreadsheets write empty rows as separators only. A key may consist of blanks. */
  private static boolean isEmpty(List<String> row, CsvHeader header) {
    return row.stream().allMatch(String::isBlank)
        && (!header.fits(row) || row.get(header.key()).isEmpty());
  }

  private void accept(CsvHeader header, List<String> row, long line) throws IOException {
    if (!header.fits(row)) {
      throw new IllegalArgumentException(
          "expected " + header.names().size() + " fields as in the header, found " + row.size()
              + " in '" + UnicodeText.excerpt(String.join("', '", row))
              + "'; a field with a separator or a line break needs quotes");
    }
    String key = row.get(header.key());
    String value = row.get(header.value());
    if (header.isHex(row)) {
      sink.accept(
          UnicodeText.fromHex(key), UnicodeText.fromHex(value), header.ttlMillis(row), line);
    } else {
      sink.accept(options.decode(key), options.decode(value), header.ttlMillis(row), line);
    }
  }
}
