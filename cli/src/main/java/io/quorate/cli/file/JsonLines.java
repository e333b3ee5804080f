package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.quorate.cli.option.Output;
import io.quorate.client.json.BytesWriter;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Objects with {@code key} or {@code key_hex}, and {@code value} or {@code value_hex}: one per
 * line, or in an array. Names may differ in case, as in a table. Used once.
 */
final class JsonLines {
  /** Reads the largest value in hexadecimal. */
  private static final JsonFactory JSON = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxStringLength(2 * RequestLimits.HIGHEST.bytes())
          .build())
      .build();

  private static final int MAX_CANDIDATES = 8;
  private static final String HEX = "_hex";
  private static final String EXAMPLE = "{\"key\":\"a\",\"value\":\"1\"}";

  /** A field that may be the key or the value. Its text is null unless it is a string. */
  private record Field(String name, @Nullable String text) {}

  private final JsonParser parser;
  private final ReadOptions options;
  private final KeyFormat.Sink sink;

  private JsonLines(JsonParser parser, ReadOptions options, KeyFormat.Sink sink) {
    this.parser = parser;
    this.options = options;
    this.sink = sink;
  }

  static String line(Bytes key, Bytes value, boolean hex) {
    Map<String, Object> object = new LinkedHashMap<>();
    if (hex) {
      object.put("key" + HEX, key.toHex());
      object.put("value" + HEX, value.toHex());
    } else {
      BytesWriter.TEXT.put(object, "key", key);
      BytesWriter.TEXT.put(object, "value", value);
    }
    return Output.text(object) + "\n";
  }

  static void read(TextInput text, ReadOptions options, KeyFormat.Sink sink) throws IOException {
    try (JsonParser parser = JSON.createParser(text)) {
      try {
        new JsonLines(parser, options, sink).readAll();
      } catch (JsonProcessingException | IllegalArgumentException e) {
        throw new InvalidLineException(
            parser.currentLocation().getLineNr(),
            e instanceof JsonProcessingException json ? explain(json, parser) : e.getMessage());
      }
    }
  }

  /** Jackson's own messages name its classes and settings. */
  private static String explain(JsonProcessingException failure, JsonParser parser) {
    if (failure instanceof StreamConstraintsException) {
      return "a string, a number or the nesting is larger than any key or value can be";
    }
    if (String.valueOf(failure.getOriginalMessage()).startsWith("Unexpected end-of-input")) {
      return "the file ends inside an object, an array or a string: it may be incomplete";
    }
    return "invalid JSON near column " + parser.currentLocation().getColumnNr()
        + "; expected objects such as " + EXAMPLE
        + ", with double quotes, escaped backslashes and line breaks, and no comments or trailing commas";
  }

  private void readAll() throws IOException {
    while (parser.nextToken() != null) {
      if (parser.hasToken(JsonToken.START_ARRAY)) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          readObject();
        }
      } else {
        readObject();
      }
    }
  }

  private void readObject() throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      throw new IllegalArgumentException("expected an object such as " + EXAMPLE);
    }
    long line = parser.currentLocation().getLineNr();
    EtcdJson etcd = new EtcdJson(parser, sink);
    List<Field> candidates = new ArrayList<>(2);
    String other = null;
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      boolean isText = parser.nextToken() == JsonToken.VALUE_STRING;
      if (names(name, options.keyColumn()) || names(name, options.valueColumn())) {
        candidates.add(new Field(name, isText ? parser.getText() : null));
        if (candidates.size() > MAX_CANDIDATES) {
          throw repeated(name);
        }
      } else {
        other = name;
        if (!(candidates.isEmpty() && etcd.offer(name)) && !options.choosesColumns()) {
          throw unknown(name);
        }
      }
      parser.skipChildren();
    }
    if (candidates.isEmpty() && etcd.finish(options)) {
      return;
    }
    if (etcd.hasKeys()) {
      throw new IllegalArgumentException(
          "the object has both a key and the field 'kvs' of etcdctl");
    }
    if (other != null && !options.choosesColumns()) {
      throw unknown(other);
    }
    sink.accept(
        bytes(candidates, options.keyColumn()), bytes(candidates, options.valueColumn()), line);
  }

  private static IllegalArgumentException unknown(String field) {
    return new IllegalArgumentException(
        "field '" + UnicodeText.excerpt(field)
            + "' is unknown; expected only a key and a value, such as " + EXAMPLE
            + ". To import two fields and leave the others out, name them with --key-column and --value-column");
  }

  private static IllegalArgumentException repeated(String field) {
    return new IllegalArgumentException("field '" + field + "' is repeated");
  }

  private static boolean names(String field, String column) {
    return field.equalsIgnoreCase(column) || field.equalsIgnoreCase(column + HEX);
  }

  private Bytes bytes(List<Field> candidates, String column) {
    List<Field> found =
        candidates.stream().filter(field -> names(field.name(), column)).toList();
    if (found.size() > 1 && options.choosesColumns()) {
      // An object may have both "id" and "ID".
      List<Field> exact =
          found.stream().filter(field -> field.name().startsWith(column)).toList();
      found = exact.isEmpty() ? found : exact;
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "expected a key and a value, but field '" + column + "' is missing");
    }
    Field field = found.get(found.size() - 1);
    if (found.size() > 1) {
      throw repeated(field.name());
    }
    if (field.text() == null) {
      throw new IllegalArgumentException("field '" + field.name() + "' must be a string in quotes");
    }
    return field.name().toLowerCase(Locale.ROOT).endsWith(HEX)
        ? UnicodeText.fromHex(field.text())
        : options.decode(field.text());
  }
}
