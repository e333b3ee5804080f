package io.quorate.cli.differential;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What a call has returned so far. Responses are JSON for every transport. Not thread-safe. */
final class Outcome {
  final List<JsonObject> responses = new ArrayList<>();

  /** The HTTP status; 0 for the other transports. */
  int http;

  Status.Code code = Status.Code.OK;
  String error = "";

  boolean isOk() {
    return code == Status.Code.OK;
  }

  String status() {
    return (code + " " + error).strip();
  }

  /** Returns the error, or the reason why a watch was refused; otherwise an empty text. */
  String refusal() {
    return responses.stream()
        .filter(response -> response.has("cancel_reason"))
        .map(response -> response.get("cancel_reason").getAsString())
        .findFirst()
        .orElse(error);
  }

  JsonObject first() {
    return responses.get(0);
  }

  void fail(Status.Code why, String text) {
    code = why;
    error = text;
  }

  /** Takes a message of the JSON gateway. */
  void add(JsonObject message, boolean streams) {
    JsonObject failure = message.get("error") instanceof JsonObject ofStream ? ofStream : message;
    if (failure.has("message")) {
      int number = failure.get(failure.has("code") ? "code" : "grpc_code").getAsInt();
      fail(Status.fromCodeValue(number).getCode(), failure.get("message").getAsString());
    } else {
      responses.add(streams ? message.getAsJsonObject("result") : message);
    }
  }

  /** Returns the elements of a repeated field in all responses. */
  List<JsonElement> all(String field) {
    return responses.stream()
        .filter(response -> response.has(field))
        .flatMap(response -> response.getAsJsonArray(field).asList().stream())
        .toList();
  }

  /** Removes fields at any depth. */
  void remove(String... fields) {
    responses.forEach(response -> remove(response, Set.of(fields)));
  }

  static void remove(JsonElement element, Set<String> fields) {
    if (element instanceof JsonObject object) {
      object.keySet().removeAll(fields);
      object.asMap().values().forEach(value -> remove(value, fields));
    } else if (element instanceof JsonArray array) {
      array.forEach(value -> remove(value, fields));
    }
  }

  boolean isSameAs(Outcome other) {
    return (http == other.http || http == 0 || other.http == 0)
        && status().equals(other.status())
        && responses.equals(other.responses);
  }

  @Override
  public String toString() {
    return (http == 0 ? "" : http + " ") + status() + " " + responses;
  }
}
