package io.quorate.cli.differential;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchCreateRequest.FilterType;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The writes of one round, with the revisions that each server gave them. Not thread-safe. */
final class History {
  /** A revision that neither server reaches. */
  static final long FAR_FUTURE = 1L << 50;

  private record Change(long revision, ByteString key, boolean deletes) {}

  private final NavigableMap<Long, Long> oursByTheirs = new TreeMap<>();
  private final NavigableMap<Long, Long> theirsByOurs = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final Set<ByteString> keys = new HashSet<>();
  private final Function<String, List<JsonElement>> permissions;
  private int mostKeys;
  private long compacted;

  /** @param permissions returns those that a role has now */
  History(Function<String, List<JsonElement>> permissions) {
    this.permissions = permissions;
  }

  /** Returns whether a role has a permission with the same key and another end. */
  boolean hasOtherEnd(String role, Permission permission) {
    return permissions.apply(role).stream()
        .map(JsonElement::getAsJsonObject)
        .anyMatch(known -> bytes(known, "key").equals(permission.getKey())
            && !bytes(known, "range_end").equals(permission.getRangeEnd()));
  }

  static ByteString bytes(JsonObject message, String field) {
    return message.has(field)
        ? ByteString.copyFrom(Base64.getDecoder().decode(message.get(field).getAsString()))
        : ByteString.EMPTY;
  }

  static boolean isRevision(String field) {
    return field.endsWith("revision") || field.equals("rev");
  }

  /** Records the events of the same change. */
  void add(JsonObject theirs, JsonObject ours) {
    long revision = revision(theirs);
    oursByTheirs.put(revision, revision(ours));
    theirsByOurs.put(revision(ours), revision);
    ByteString key = bytes(theirs.getAsJsonObject("kv"), "key");
    changes.add(new Change(revision, key, theirs.has("type")));
    if (theirs.has("type")) {
      keys.remove(key);
    } else {
      keys.add(key);
    }
    mostKeys = Math.max(mostKeys, keys.size());
  }

  boolean hasKey(ByteString key) {
    return keys.contains(key);
  }

  /** Returns the highest number of keys that have existed at once. */
  int mostKeys() {
    return mostKeys;
  }

  static long revision(JsonObject event) {
    return event.getAsJsonObject("kv").get("mod_revision").getAsLong();
  }

  /** Returns etcd's newest revision. */
  long current() {
    return oursByTheirs.lastKey();
  }

  long compacted() {
    return compacted;
  }

  void compact(long revision) {
    compacted = revision;
  }

  /** Returns the number of past events that a watch receives. */
  long countEvents(WatchCreateRequest watch) {
    ByteString key = watch.getKey().isEmpty() ? ByteString.copyFromUtf8("\0") : watch.getKey();
    return changes.stream()
        .filter(
            change -> watch.getStartRevision() > 0 && change.revision >= watch.getStartRevision())
        .filter(change -> Keys.contains(key, watch.getRangeEnd(), change.key))
        .filter(change -> !watch
            .getFiltersList()
            .contains(change.deletes ? FilterType.NODELETE : FilterType.NOPUT))
        .count();
  }

  /** Replaces etcd's revisions in a request. Those from before this round all become 1. */
  Call toOurs(Call call) {
    return call.withParts(Message.class, part -> {
      Message.Builder ours = part.toBuilder();
      part.getAllFields().forEach((field, value) -> {
        if (isRevision(field.getName()) && (Long) value > 0 && (Long) value < FAR_FUTURE) {
          ours.setField(field, oursByTheirs.getOrDefault(value, 1L));
        }
      });
      return ours.build();
    });
  }

  /**
   * Replaces Quorate's revisions in a response. That of a key must be the revision of a write. The
   * others may lie in the gap after one.
   */
  void toTheirs(JsonElement response) {
    if (response.isJsonArray()) {
      response.getAsJsonArray().forEach(this::toTheirs);
    } else if (response.isJsonObject()) {
      for (Map.Entry<String, JsonElement> field : response.getAsJsonObject().entrySet()) {
        if (isRevision(field.getKey()) && field.getValue().getAsLong() > 0) {
          long ours = field.getValue().getAsLong();
          Long write = field.getKey().matches("(create|mod)_revision|rev")
              ? Long.valueOf(ours)
              : Objects.requireNonNullElse(theirsByOurs.floorKey(ours), ours);
          Long theirs = theirsByOurs.get(write);
          field.setValue(
              new JsonPrimitive(theirs == null ? "no write at " + ours : theirs.toString()));
        } else {
          toTheirs(field.getValue());
        }
      }
    }
  }
}
