package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How a file is read.
 *
 * @param keyColumn name of the column or field with the keys
 * @param valueColumn name of the column or field with the values
 * @param choosesColumns whether the user has named one of them, and so accepts that other fields
 *     are left out
 * @param hex whether all keys and values are hexadecimal
 * @param choices what the user has said about the parts of a table; for the other parts the file
 *     must show it
 * @param base64 which JSON fields are in Base64; empty if the user has not said so
 */
public record ReadOptions(
    String keyColumn,
    String valueColumn,
    boolean choosesColumns,
    boolean hex,
    Map<Part, Choice> choices,
    Optional<Encoded> base64) {
  /** The fields that are in Base64. */
  public enum Encoded {
    ALL,
    VALUES,
    NONE
  }

  /** The parts of a table that may be data or notation. */
  public enum Part {
    QUOTES,
    BLANKS,
    COMMENTS,
    REPEATED_HEADERS
  }

  /** The meaning of a part. */
  public enum Choice {
    /** It is data. */
    KEEP,
    /** It is notation. */
    REMOVE
  }

  public ReadOptions {
    if (keyColumn.isBlank() || valueColumn.isBlank()) {
      throw new IllegalArgumentException(
          "--key-column and --value-column need the name of a column");
    }
    if (hex && base64.isPresent()) {
      throw new IllegalArgumentException("--base64 cannot be used with --hex");
    }
    choices = Map.copyOf(choices);
  }

  /** Creates options that say nothing about Base64. */
  public ReadOptions(
      String keyColumn,
      String valueColumn,
      boolean choosesColumns,
      boolean hex,
      Map<Part, Choice> choices) {
    this(keyColumn, valueColumn, choosesColumns, hex, choices, Optional.empty());
  }

  boolean keeps(Part part) {
    return choices.get(part) == Choice.KEEP;
  }

  boolean removes(Part part) {
    return choices.get(part) == Choice.REMOVE;
  }

  boolean isOpen(Part part) {
    return !choices.containsKey(part);
  }

  /** Returns these options with what the file shows about a part, unless the user has chosen. */
  ReadOptions assuming(Part part, Choice shown) {
    Map<Part, Choice> all = new HashMap<>(choices);
    all.putIfAbsent(part, shown);
    return new ReadOptions(keyColumn, valueColumn, choosesColumns, hex, all, base64);
  }

  Bytes decode(String field) {
    return hex ? UnicodeText.fromHex(field) : UnicodeText.encode(field);
  }
}
