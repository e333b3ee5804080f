package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.quorate.cli.option.Output;
import io.quorate.client.json.BytesWriter;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Objects with {@code key} or {@code key_hex}, and {@code value} or {@code value_hex}: one per line, or in an array. Used once.
 */
final class JsonLines {
  /** Reads the largest value in hexadecimal. */
  private static final JsonFactory JSON = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxStringLength(2 * RequestLimits.HIGHEST.bytes())
          .build())
      .build();

  private static final String HEX = "_hex";
  private static final String EXAMPLE = "{\"key\":\"a\",\"value\":\"1\"}";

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
            e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage());
      }
    }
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
    String field = parser.nextFieldName();
    if ("header".equals(field) && !options.choosesColumns()) {
      new EtcdJson(parser, sink).read(options);
      return;
    }
    Bytes key = null;
    Bytes value = null;
    for (; field != null; field = parser.nextFieldName()) {
      boolean isKey = names(field, options.keyColumn());
      boolean isValue = names(field, options.valueColumn());
      if (isKey || isValue) {
        if ((isKey && key != null) || (isValue && value != null)) {
          throw new IllegalArgumentException("field '" + field + "' is repeated");
        }
        Bytes bytes = bytes(field);
        key = isKey ? bytes : key;
        value = isValue ? bytes : value;
      } else if (options.choosesColumns()) {
        parser.nextToken();
        parser.skipChildren();
      } else {
        throw new IllegalArgumentException(
            "field '" + field + "' is unknown; expected only a key and a value, such as " + EXAMPLE
                + ", or choose fields with --key-column and --value-column");
      }
    }
    if (key == null || value == null) {
      throw new IllegalArgumentException("expected a key and a value, but field '"
          + (key == null ? options.keyColumn() : options.valueColumn()) + "' is missing");
    }
    sink.accept(key, value, line);
  }

  private static boolean names(String field, String column) {
    return field.equals(column) || field.equals(column + HEX);
  }

  private Bytes bytes(String field) throws IOException {
    if (parser.nextToken() != JsonToken.VALUE_STRING) {
      throw new IllegalArgumentException("field '" + field + "' must be a string in quotes");
    }
    return field.endsWith(HEX)
        ? UnicodeText.fromHex(parser.getText())
        : options.decode(parser.getText());
  }
}
