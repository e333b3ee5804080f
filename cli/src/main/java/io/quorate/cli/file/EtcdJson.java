package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.model.Bytes;
import java.io.IOException;

/** Reads the output of {@code etcdctl get -w json}, which has keys and values in Base64 and omits empty fields. Used once. */
final class EtcdJson {
  private final JsonParser parser;
  private final KeyFormat.Sink sink;
  private long keys;
  private long values;
  private long leased;

  /** @param parser at the name of the first field, {@code header} */
  EtcdJson(JsonParser parser, KeyFormat.Sink sink) {
    this.parser = parser;
    this.sink = sink;
  }

  void read(ReadOptions options) throws IOException {
    if (options.hex()) {
      throw new IllegalArgumentException("the output of etcdctl is in Base64: leave out --hex");
    }
    for (String field = "header"; field != null; field = parser.nextFieldName()) {
      JsonToken token = parser.nextToken();
      if (field.equals("kvs") && token == JsonToken.START_ARRAY) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          readKey();
        }
      } else if (field.equals("more") && token == JsonToken.VALUE_TRUE) {
        sink.warn("etcdctl's --limit has left out keys of the range");
      } else if (field.equals("header") || field.equals("count") || field.equals("more")) {
        parser.skipChildren();
      } else {
        throw new IllegalArgumentException(
            "field '" + field + "' is not in the output of 'etcdctl get -w json'");
      }
    }
    if (keys > 0 && values == 0) {
      sink.warn("all values are empty, as after etcdctl's --keys-only");
    }
    if (leased > 0) {
      sink.warn(
          leased + " keys had a lease in etcd and will not expire; 'quorate migrate' keeps leases");
    }
  }

  private void readKey() throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      throw new IllegalArgumentException(
          "expected objects in 'kvs', as 'etcdctl get -w json' writes them");
    }
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      parser.nextToken();
      switch (field) {
        case "key" -> key = Bytes.wrap(parser.getBinaryValue());
        case "value" -> value = Bytes.wrap(parser.getBinaryValue());
        case "lease" -> leased += parser.getText().equals("0") ? 0 : 1;
        default -> parser.skipChildren();
      }
    }
    keys++;
    values += value.isEmpty() ? 0 : 1;
    sink.accept(key, value, parser.currentLocation().getLineNr());
  }
}
