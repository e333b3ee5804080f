package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.util.Base64;

/**
 * Reads the output of {@code etcdctl get -w json}, which has keys and values in Base64 and omits
 * empty fields. Used for one object, whose fields may have any order.
 */
final class EtcdJson {
  private static final String NOT_OF_ETCDCTL = "this is not the output of 'etcdctl get -w json': ";

  private final JsonParser parser;
  private final KeyFormat.Sink sink;
  private boolean hasHeader;
  private boolean hasKeys;
  private boolean more;
  private long keys;
  private long values;
  private long leased;

  EtcdJson(JsonParser parser, KeyFormat.Sink sink) {
    this.parser = parser;
    this.sink = sink;
  }

  /**
   * Returns whether the output has such a field, and reads it if it holds the keys. The parser is
   * at the field's value.
   */
  boolean offer(String field) throws IOException {
    if (field.equals("kvs") && parser.hasToken(JsonToken.START_ARRAY)) {
      hasKeys = true;
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        readKey();
      }
      return true;
    }
    hasHeader |= field.equals("header") && parser.hasToken(JsonToken.START_OBJECT);
    more |= field.equals("more") && parser.hasToken(JsonToken.VALUE_TRUE);
    return field.equals("header") || field.equals("count") || field.equals("more");
  }

  /** Returns whether the object was the output of etcdctl. */
  boolean finish(ReadOptions options) {
    if (!hasHeader) {
      if (hasKeys) {
        throw new IllegalArgumentException(NOT_OF_ETCDCTL + "the field 'header' is missing");
      }
      return false;
    }
    if (options.hex()) {
      throw new IllegalArgumentException("the output of etcdctl is in Base64: leave out --hex");
    }
    if (more) {
      sink.warn("etcdctl's --limit has left out keys of the range");
    }
    if (keys > 0 && values == 0) {
      sink.warn("all values are empty, as after etcdctl's --keys-only");
    }
    if (leased > 0) {
      sink.warn(
          leased + " keys had a lease in etcd and will not expire; 'quorate migrate' keeps leases");
    }
    return true;
  }

  boolean hasKeys() {
    return hasKeys;
  }

  private Bytes base64(String field) throws IOException {
    try {
      if (parser.hasToken(JsonToken.VALUE_STRING)) {
        return Bytes.wrap(Base64.getDecoder().decode(parser.getText()));
      }
    } catch (IllegalArgumentException e) {
      // Reported below, like a value of another type.
    }
    throw new IllegalArgumentException(
        NOT_OF_ETCDCTL + "field '" + field + "' is no string in Base64");
  }

  private void readKey() throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      throw new IllegalArgumentException(NOT_OF_ETCDCTL + "'kvs' must hold objects");
    }
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      parser.nextToken();
      switch (field) {
        case "key" -> key = base64(field);
        case "value" -> value = base64(field);
        case "lease" -> leased += parser.getText().equals("0") ? 0 : 1;
        default -> parser.skipChildren();
      }
    }
    keys++;
    values += value.isEmpty() ? 0 : 1;
    sink.accept(key, value, 0, parser.currentLocation().getLineNr());
  }
}
