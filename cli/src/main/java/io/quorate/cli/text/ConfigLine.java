package io.quorate.cli.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One setting of a configuration file. The syntax is that of {@link Properties}, with comments
 * after values and quotes. Pure.
 *
 * @param number number of its first line, from 1
 * @param name name of the option
 * @param text everything after the separator, with escapes, quotes and a comment
 */
public record ConfigLine(int number, String name, String text) {
  private static final Pattern SETTING =
      Pattern.compile("\\h*([^=:\\h]*)\\h*[=:]?\\h*(.*)", Pattern.DOTALL);
  private static final Pattern IGNORED = Pattern.compile("[\\h\\f]*([#!].*)?", Pattern.DOTALL);
  private static final Pattern QUOTED = Pattern.compile(
      "(?:\"([^\"]*)\"|'([^']*)'|\u201c([^\u201d]*)\u201d)\\h*(#.*)?", Pattern.DOTALL);
  private static final Pattern COMMENT = Pattern.compile("(?<!\\\\)\\h#.*", Pattern.DOTALL);
  private static final Pattern OUTER_BLANKS = Pattern.compile("^\\h+|(?<!\\\\)\\h+$");

  /** Returns the settings of a file in UTF-8, or in UTF-16 with a byte order mark. */
  public static List<ConfigLine> parse(byte[] file) {
    List<String> lines;
    try {
      // Files that were concatenated have further byte order marks.
      lines = TextFiles.reader(new ByteArrayInputStream(file)).readAllLines().stream()
          .map(line -> line.replaceFirst("^\ufeff", ""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<ConfigLine> settings = new ArrayList<>();
    int next = 0;
    while (next < lines.size()) {
      StringBuilder line = new StringBuilder(lines.get(next++));
      int number = next;
      if (IGNORED.matcher(line).matches()) {
        continue;
      }
      while (isContinued(line)) {
        line.setLength(line.length() - 1);
        line.append(next < lines.size() ? lines.get(next++).stripLeading() : "");
      }
      Matcher parts = SETTING.matcher(line);
      if (parts.matches()) {
        // The blanks before a comment in place of a value are not part of the separator.
        boolean onlyComment = parts.group(2).matches("(?s)#\\h.*");
        settings.add(new ConfigLine(number, parts.group(1), onlyComment ? "" : parts.group(2)));
      }
    }
    return settings;
  }

  private static boolean isContinued(CharSequence line) {
    int backslashes = 0;
    while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
      backslashes++;
    }
    return backslashes % 2 == 1;
  }

  /**
   * Escapes an absolute path or another value that starts and ends with neither a blank nor a
   * quote.
   */
  public static String escape(String value) {
    return value.replace("\\", "\\\\").replace("#", "\\#");
  }

  /**
   * Returns the value without comment, quotes and outer blanks.
   *
   * @param list whether quotes and blanks are also removed from each item between commas
   * @throws IllegalArgumentException if a quote is not closed, or the value is not UTF-8
   */
  public String value(boolean list) {
    String whole = quoted(text).orElseGet(() -> COMMENT.matcher(text).replaceFirst(""));
    if (!RawText.isUtf8(whole)) {
      throw new IllegalArgumentException("the value is not UTF-8: save the file as UTF-8");
    }
    if (list) {
      return Arrays.stream(whole.split(",", -1))
          .map(ConfigLine::item)
          .collect(Collectors.joining(","));
    }
    return quoted(text).isPresent() ? unescape(whole) : item(whole);
  }

  /** Returns the value as {@link Properties} reads it, with comment, quotes and trailing blanks. */
  public String literalValue() {
    return unescape(text);
  }

  private static String item(String text) {
    String bare = OUTER_BLANKS.matcher(text).replaceAll("");
    Optional<String> inner = quoted(bare);
    if (inner.isEmpty() && bare.matches("(?s)[\"'\u201c].*")) {
      throw new IllegalArgumentException(
          "the quote does not end with the value: close it there, or write \\ before it");
    }
    return unescape(inner.orElse(bare));
  }

  private static Optional<String> quoted(String text) {
    Matcher quoted = QUOTED.matcher(text);
    return quoted.matches()
        ? Stream.of(1, 2, 3).map(quoted::group).filter(Objects::nonNull).findFirst()
        : Optional.empty();
  }

  private static String unescape(String text) {
    Properties one = new Properties();
    try {
      // The dot keeps leading blanks.
      one.load(new StringReader("value=." + text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return one.getProperty("value", ".").substring(1);
  }
}
