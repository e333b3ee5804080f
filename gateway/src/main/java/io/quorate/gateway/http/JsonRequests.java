package io.quorate.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the requests in an HTTP body or a WebSocket message: JSON values that follow each other.
 * Not thread-safe.
 */
final class JsonRequests {
  private static final ByteString NULL = ByteString.copyFromUtf8("null");

  private final ByteString body;
  private final int maxValues;
  private int position;
  private int values;

  private JsonRequests(ByteString body, int maxValues) {
    this.body = body;
    this.maxValues = maxValues;
  }

  /**
   * Returns the request of a method that takes one. An empty body is an empty request. As in etcd,
   * what follows the request is not read.
   *
   * @throws IllegalArgumentException with a message for the client
   */
  static Message first(ByteString body, Message prototype, int maxValues) {
    JsonRequests requests = new JsonRequests(body, maxValues);
    return requests.hasNext() ? requests.next(prototype) : prototype;
  }

  /**
   * Returns the requests of a stream.
   *
   * @throws IllegalArgumentException with a message for the client
   */
  static List<Message> all(ByteString body, Message prototype, int maxValues) {
    JsonRequests requests = new JsonRequests(body, maxValues);
    List<Message> all = new ArrayList<>();
    while (requests.hasNext()) {
      requests.countValue();
      all.add(requests.next(prototype));
    }
    return all;
  }

  /** Skips white space, and the {@code null} that clients send for an absent body. */
  private boolean hasNext() {
    while (position < body.size()) {
      if (isSpace(body.byteAt(position))) {
        position++;
      } else if (body.byteAt(position) == 'n' && body.substring(position).startsWith(NULL)) {
        position += NULL.size();
      } else {
        return true;
      }
    }
    return false;
  }

  private Message next(Message prototype) {
    int start = position;
    skipValue();
    return JsonMessageReader.read(
        new InputStreamReader(
            body.substring(start, position).newInput(), StandardCharsets.UTF_8.newDecoder()),
        prototype);
  }

  /**
   * Moves behind the bracket that closes the value, or else to the end. Counts the values inside:
   * an object or array that is not empty has one more than commas.
   */
  private void skipValue() {
    int depth = 0;
    boolean isQuoted = false;
    boolean isOpened = false;
    while (position < body.size()) {
      byte c = body.byteAt(position++);
      if (isQuoted) {
        isQuoted = c != '"';
        position += c == '\\' && position < body.size() ? 1 : 0;
      } else if (!isSpace(c)) {
        boolean closes = c == ']' || c == '}';
        if ((isOpened && !closes) || c == ',') {
          countValue();
        }
        isOpened = c == '[' || c == '{';
        isQuoted = c == '"';
        depth += isOpened ? 1 : 0;
        if (closes && --depth <= 0) {
          return;
        }
      }
    }
  }

  private void countValue() {
    if (++values > maxValues) {
      throw new IllegalArgumentException("more than " + maxValues + " values in the body");
    }
  }

  private static boolean isSpace(byte c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }
}
