package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.quorate.cli.file.ReadOptions.Encoded;
import io.quorate.cli.option.Output;
import io.quorate.client.json.BytesWriter;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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

  /** Fields by which the exports of etcd and Consul are known, with what they have in Base64. */
  private static final Map<String, Encoded> OF_EXPORTS = Map.of(
      "create_revision", Encoded.ALL,
      "mod_revision", Encoded.ALL,
      "flags", Encoded.VALUES,
      "Flags", Encoded.VALUES,
      "LockIndex", Encoded.VALUES);

  private static final String BASE64_ADVICE =
      "add --base64 all for the kvs of etcd, --base64 values for an export of Consul, or --base64 none if the fields are plain text";

  /** A field that may be the key or the value. Its text is null unless it is a string. */
  private record Field(String name, @Nullable String text, boolean isNull) {}

  private final JsonParser parser;
  private final ReadOptions options;
  private final KeyFormat.Sink sink;

  // Together they say that the file may be an export in Base64.
  private boolean hasEncoded;
  private boolean hasPlain;

  private JsonLines(JsonParser parser, ReadOptions options, KeyFormat.Sink sink) {
    this.parser = parser;
    this.options = options;
    this.sink = sink;
  }

  static String line(Bytes key, Bytes value, long ttlMillis, boolean hex) {
    Map<String, Object> object = new LinkedHashMap<>();
    if (hex) {
      object.put("key" + HEX, key.toHex());
      object.put("value" + HEX, value.toHex());
    } else {
      BytesWriter.TEXT.put(object, "key", key);
      BytesWriter.TEXT.put(object, "value", value);
    }
    if (ttlMillis != 0) {
      object.put(KeyFormat.TTL, ttlMillis);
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
    if (hasEncoded && !hasPlain && options.base64().isEmpty() && !options.hex()) {
      throw new IllegalArgumentException(
          "the file looks like an export in Base64: " + BASE64_ADVICE);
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
    long ttlMillis = 0;
    Encoded export = Encoded.NONE;
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      boolean isText = parser.nextToken() == JsonToken.VALUE_STRING;
      if (names(name, options.keyColumn()) || names(name, options.valueColumn())) {
        candidates.add(new Field(
            name, isText ? parser.getText() : null, parser.hasToken(JsonToken.VALUE_NULL)));
        if (candidates.size() > MAX_CANDIDATES) {
          throw repeated(name);
        }
      } else if (name.equalsIgnoreCase(KeyFormat.TTL)) {
        ttlMillis =
            parser.hasToken(JsonToken.VALUE_NULL) ? 0 : KeyFormat.ttlMillis(parser.getText());
      } else {
        other = name;
        export = OF_EXPORTS.getOrDefault(name, export);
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
    accept(candidates, export, ttlMillis, line);
  }

  private void accept(List<Field> candidates, Encoded export, long ttlMillis, long line)
      throws IOException {
    Encoded encoded = options.base64().orElse(Encoded.NONE);
    Bytes key = bytes(candidates, options.keyColumn(), encoded == Encoded.ALL);
    // For an empty value, etcd omits the field, and Consul's API writes null.
    boolean isEmpty = export != Encoded.NONE
        && candidates.stream()
            .filter(field -> names(field.name(), options.valueColumn()))
            .allMatch(Field::isNull);
    if (isEmpty && encoded == Encoded.NONE) {
      throw new IllegalArgumentException("field '" + options.valueColumn()
          + "' is missing or null; only the exports that --base64 reads may omit a value");
    }
    Bytes value =
        isEmpty ? Bytes.EMPTY : bytes(candidates, options.valueColumn(), encoded != Encoded.NONE);
    if (export != Encoded.NONE && isBase64(value) && (export != Encoded.ALL || isBase64(key))) {
      hasEncoded |= export == Encoded.ALL || !value.isEmpty();
    } else {
      hasPlain = true;
    }
    sink.accept(key, value, ttlMillis, line);
  }

  private static boolean isBase64(Bytes text) {
    return text.length() % 4 == 0 && fromBase64(text.toUtf8()).isPresent();
  }

  private static Optional<Bytes> fromBase64(String text) {
    try {
      return Optional.of(Bytes.wrap(Base64.getDecoder().decode(text)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static IllegalArgumentException unknown(String field) {
    return new IllegalArgumentException(
        "field '" + UnicodeText.excerpt(field)
            + "' is unknown; expected only a key and a value, such as " + EXAMPLE
            + (OF_EXPORTS.containsKey(field)
                ? ". To leave the other fields out, " + BASE64_ADVICE
                : ". To import two fields and leave the others out, name them with --key-column and --value-column; they are stored as they are written, unless you add --base64"));
  }

  private static IllegalArgumentException repeated(String field) {
    return new IllegalArgumentException("field '" + field + "' is repeated");
  }

  private static boolean names(String field, String column) {
    return field.equalsIgnoreCase(column) || field.equalsIgnoreCase(column + HEX);
  }

  private Bytes bytes(List<Field> candidates, String column, boolean base64) {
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
    if (field.name().toLowerCase(Locale.ROOT).endsWith(HEX)) {
      return UnicodeText.fromHex(field.text());
    }
    return base64
        ? fromBase64(field.text())
            .orElseThrow(() -> new IllegalArgumentException(
                "field '" + field.name() + "' is not in Base64: check --base64"))
        : options.decode(field.text());
  }
}
