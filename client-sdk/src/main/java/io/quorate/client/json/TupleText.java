package io.quorate.client.json;

import io.quorate.client.typed.Subspace;
import io.quorate.client.typed.Tuple;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tuples as people read and type them: {@code ("app", 7, 1.5, true, null, 0x00ff, (1, 2))}, and
 * UUIDs without quotes. In a string a backslash precedes a quote or a backslash, and starts the
 * four hexadecimal digits of an invisible character as in Java. Pure.
 */
public final class TupleText {
  private static final Pattern WORD = Pattern.compile("[^,()\\s]+");
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");
  private static final Pattern DOUBLE =
      Pattern.compile("-?(\\d+\\.\\d+([eE]-?\\d+)?|Infinity)|NaN");
  private static final Pattern ID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final int DEPTH_MAX = 64;

  private final String text;
  private int at;

  private TupleText(String text) {
    this.text = text;
  }

  /**
   * Returns the text of bytes that are a tuple. Bytes that start with a printable character count
   * as text, not as a tuple.
   */
  public static Optional<String> format(Bytes bytes) {
    return tuple(bytes).map(TupleText::write);
  }

  private static Optional<Tuple> tuple(Bytes bytes) {
    if (bytes.isEmpty() || Byte.toUnsignedInt(bytes.unsafeArray()[0]) >= ' ') {
      return Optional.empty();
    }
    try {
      return Optional.of(Tuple.unpack(bytes)).filter(tuple -> tuple.pack().equals(bytes));
    } catch (IllegalArgumentException noTuple) {
      return Optional.empty();
    }
  }

  /**
   * Returns the keys with a prefix. For a tuple that ends with a string these are its subspace,
   * without longer strings.
   */
  public static KeyRange startingWith(Bytes prefix) {
    return tuple(prefix).isPresent() && prefix.unsafeArray()[prefix.length() - 1] == 0
        ? new Subspace(prefix).range()
        : KeyRange.prefix(prefix);
  }

  private static String write(@Nullable Object element) {
    if (element instanceof Tuple tuple) {
      return tuple.elements().stream()
          .map(TupleText::write)
          .collect(Collectors.joining(", ", "(", ")"));
    }
    if (element instanceof String string) {
      StringBuilder quoted = new StringBuilder("\"");
      for (int i = 0; i < string.length(); i++) {
        char c = string.charAt(i);
        if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
          quoted.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
        } else {
          quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
        }
      }
      return quoted.append('"').toString();
    }
    return element instanceof Bytes bytes ? "0x" + bytes.toHex() : String.valueOf(element);
  }

  /**
   * Returns the key of a tuple.
   *
   * @throws IllegalArgumentException if the text is no tuple
   */
  public static Bytes parse(String text) {
    TupleText in = new TupleText(text.strip());
    try {
      Tuple tuple = in.readTuple(0);
      if (in.at < in.text.length()) {
        throw new IllegalArgumentException("text follows the last parenthesis");
      }
      return tuple.pack();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is no tuple such as (\"app\", 7): " + e.getMessage(), e);
    }
  }

  private Tuple readTuple(int depth) {
    if (depth > DEPTH_MAX) {
      throw new IllegalArgumentException("it is nested too deeply");
    }
    expect('(');
    List<@Nullable Object> elements = new ArrayList<>();
    while (peek() != ')') {
      if (!elements.isEmpty()) {
        expect(',');
      }
      elements.add(
          switch (peek()) {
            case '(' -> readTuple(depth + 1);
            case '"' -> readString();
            default -> readWord();
          });
    }
    expect(')');
    return Tuple.of(elements.toArray());
  }

  private String readString() {
    expect('"');
    StringBuilder string = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      string.append(c == '\\' ? readEscape() : c);
    }
    return string.toString();
  }

  private char readEscape() {
    char c = next();
    if (c == 'u') {
      return (char)
          HexFormat.fromHexDigits(new String(new char[] {next(), next(), next(), next()}));
    }
    if (c != '"' && c != '\\') {
      throw new IllegalArgumentException("unknown escape at position " + at);
    }
    return c;
  }

  private @Nullable Object readWord() {
    Matcher found = WORD.matcher(text).region(at, text.length());
    if (!found.lookingAt()) {
      throw new IllegalArgumentException("an element is missing at position " + (at + 1));
    }
    String word = found.group();
    at = found.end();
    if (INTEGER.matcher(word).matches()) {
      return Long.valueOf(word);
    }
    if (DOUBLE.matcher(word).matches()) {
      return Double.valueOf(word);
    }
    if (ID.matcher(word).matches()) {
      return UUID.fromString(word);
    }
    if (word.startsWith("0x")) {
      return Bytes.fromHex(word.substring(2));
    }
    return switch (word) {
      case "null" -> null;
      case "true", "false" -> Boolean.valueOf(word);
      default -> throw new IllegalArgumentException("the string " + word + " needs double quotes");
    };
  }

  private void expect(char wanted) {
    if (peek() != wanted) {
      throw new IllegalArgumentException("expected " + wanted + " at position " + (at + 1));
    }
    at++;
  }

  /** Skips blanks, and returns the next character without taking it. */
  private char peek() {
    char c = next();
    while (Character.isWhitespace(c)) {
      c = next();
    }
    at--;
    return c;
  }

  private char next() {
    if (at == text.length()) {
      throw new IllegalArgumentException("it ends too early");
    }
    return text.charAt(at++);
  }
}
