package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.cli.option.Output;
import io.quorate.client.json.BytesWriter;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.Reader;
import java.util.LinkedHashMap;
import java.util.Map;

/** One object per line, with {@code key} or {@code key_hex}, and {@code value} or {@code value_hex}. Stateless. */
final class JsonLines {
  private static final JsonFactory JSON = new JsonFactory();
  private static final String HEX = "_hex";
  private static final String EXAMPLE = "{\"key\":\"a\",\"value\":\"1\"}";

  private JsonLines() {}

  static String line(Bytes key, Bytes value) {
    Map<String, Object> object = new LinkedHashMap<>();
    BytesWriter.TEXT.put(object, "key", key);
    BytesWriter.TEXT.put(object, "value", value);
    return Output.text(object) + "\n";
  }

  static void read(Reader text, KeyFormat.Sink sink) throws IOException {
    try (JsonParser parser = JSON.createParser(text)) {
      try {
        while (parser.nextToken() != null) {
          readObject(parser, sink);
        }
      } catch (JsonProcessingException | IllegalArgumentException e) {
        String reason =
            e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        throw new IllegalArgumentException(
            "line " + parser.currentLocation().getLineNr() + ": " + reason, e);
      }
    }
  }

  private static void readObject(JsonParser parser, KeyFormat.Sink sink) throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      throw new IllegalArgumentException("expected one object per line, such as " + EXAMPLE);
    }
    Bytes key = null;
    Bytes value = null;
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      if (key == null && (field.equals("key") || field.equals("key" + HEX))) {
        key = bytes(parser, field);
      } else if (value == null && (field.equals("value") || field.equals("value" + HEX))) {
        value = bytes(parser, field);
      } else {
        throw new IllegalArgumentException("field '" + field
            + "' is unknown or repeated; expected only a key and a value, such as " + EXAMPLE);
      }
    }
    if (key == null || value == null) {
      throw new IllegalArgumentException("expected a key and a value, such as " + EXAMPLE);
    }
    sink.accept(key, value);
  }

  private static Bytes bytes(JsonParser parser, String field) throws IOException {
    if (parser.nextToken() != JsonToken.VALUE_STRING) {
      throw new IllegalArgumentException("field '" + field + "' must be a string in quotes");
    }
    return field.endsWith(HEX)
        ? UnicodeText.fromHex(parser.getText())
        : UnicodeText.encode(parser.getText());
  }
}
