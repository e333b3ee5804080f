package io.quorate.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.json.TupleText;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One request to the JSON API.
 *
 * @param method GET or POST
 * @param path below the API's root, such as {@code /regions/7}
 * @param parameters of the query and of the path's variable parts
 * @param body of a POST; an object, empty without a body
 * @param authorization the header; empty without one
 */
public record ApiRequest(
    String method,
    String path,
    Map<String, String> parameters,
    JsonNode body,
    String authorization) {
  private static final String HEX = "_hex";

  /** The same request with further parameters. */
  public ApiRequest with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(parameters);
    all.putAll(more);
    return new ApiRequest(method, path, Map.copyOf(all), body, authorization);
  }

  /** A parameter or a field of the body as text. */
  public Optional<String> text(String name) {
    String parameter = parameters.get(name);
    if (parameter != null) {
      return Optional.of(parameter);
    }
    JsonNode field = body.get(name);
    return field == null || field.isNull() ? Optional.empty() : Optional.of(field.asText());
  }

  /** A number of 0 or more. */
  public long number(String name, long absent) {
    Optional<String> text = text(name);
    if (text.isEmpty()) {
      return absent;
    }
    try {
      long value = Long.parseLong(text.get());
      if (value >= 0) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below, as a negative number is.
    }
    throw new IllegalArgumentException(
        "'" + name + "' must be a whole number of 0 or more, not '" + text.get() + "'");
  }

  /** A number that must be given. */
  public long number(String name) {
    if (text(name).isEmpty()) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return number(name, 0);
  }

  /** Whether a parameter or field is {@code true}. */
  public boolean flag(String name) {
    return text(name).filter("true"::equals).isPresent();
  }

  /** Bytes as text under the name, or in hexadecimal under name_hex. */
  public Optional<Bytes> bytes(String name) {
    return text(name)
        .map(Bytes::utf8)
        .or(() -> text(name + HEX).map(hex -> hex(name, hex)))
        .or(() -> text(name + "_tuple").map(TupleText::parse));
  }

  /** Bytes that must be given and not be empty. */
  public Bytes key(String name) {
    return bytes(name)
        .filter(bytes -> !bytes.isEmpty())
        .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is missing or empty"));
  }

  /** The objects in an array of the body; none if it is absent. */
  public List<ApiRequest> objects(String name) {
    List<ApiRequest> all = new ArrayList<>();
    JsonNode array = body.get(name);
    if (array != null) {
      if (!array.isArray()) {
        throw new IllegalArgumentException("'" + name + "' must be an array of objects");
      }
      array.forEach(item -> {
        if (!item.isObject()) {
          throw new IllegalArgumentException("'" + name + "' must be an array of objects");
        }
        all.add(new ApiRequest(method, path, Map.of(), item, authorization));
      });
    }
    return all;
  }

  private static Bytes hex(String name, String hex) {
    try {
      return Bytes.fromHex(hex);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + name + HEX + "' is not hexadecimal", e);
    }
  }
}
