package io.quorate.gateway.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the base64 text of {@code bytes} fields in JSON requests as etcd does: the standard
 * alphabet, with padding. {@code JsonFormat} also accepts other forms, and would read a key that
 * etcd refuses as a different key. Stateless.
 */
final class Base64Fields {
  private static final int GROUP = 4;

  /** {@code JsonFormat} refuses messages that are nested deeper. */
  private static final int DEPTH_MAX = 100;

  private Base64Fields() {}

  /**
   * Checks all fields, also those of nested messages.
   *
   * @throws JsonParseException with etcd's message
   */
  static void check(JsonElement json, Descriptor type) {
    check(json, type, DEPTH_MAX);
  }

  private static void check(JsonElement json, Descriptor type, int depth) {
    if (!json.isJsonObject() || depth == 0) {
      return;
    }
    for (Map.Entry<String, JsonElement> entry : json.getAsJsonObject().entrySet()) {
      FieldDescriptor field = field(type, entry.getKey());
      if (field == null) {
        continue;
      }
      if (entry.getValue().isJsonArray()) {
        entry.getValue().getAsJsonArray().forEach(element -> check(element, field, depth));
      } else {
        check(entry.getValue(), field, depth);
      }
    }
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    FieldDescriptor field = type.findFieldByName(name);
    return field != null
        ? field
        : type.getFields().stream()
            .filter(candidate -> candidate.getJsonName().equals(name))
            .findFirst()
            .orElse(null);
  }

  private static void check(JsonElement value, FieldDescriptor field, int depth) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      check(value, field.getMessageType(), depth - 1);
    } else if (field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING
        && value.isJsonPrimitive()) {
      int illegal = firstIllegal(value.getAsString());
      if (illegal >= 0) {
        throw new JsonParseException("illegal base64 data at input byte " + illegal);
      }
    }
  }

  /**
   * Returns the position of the first invalid byte, counted as in Go; negative if the text is
   * valid. Line ends are ignored.
   */
  static int firstIllegal(String text) {
    int inGroup = 0;
    int padding = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\n' || c == '\r') {
        continue;
      }
      boolean pads = c == '=' && inGroup + padding >= 2 && inGroup + padding < GROUP;
      if (padding > 0 && !pads) {
        // Nothing may follow the padding. If half of it is missing, the existing half is invalid.
        return inGroup + padding < GROUP ? i - 1 : i;
      }
      if (!pads && !isDigit(c)) {
        return i;
      }
      if (pads) {
        padding++;
      } else {
        inGroup = (inGroup + 1) % GROUP;
      }
    }
    if (padding > 0) {
      return inGroup + padding == GROUP ? -1 : text.length();
    }
    return inGroup == 0 ? -1 : text.length() - inGroup;
  }

  private static boolean isDigit(char c) {
    return (c >= 'A' && c <= 'Z')
        || (c >= 'a' && c <= 'z')
        || (c >= '0' && c <= '9')
        || c == '+'
        || c == '/';
  }
}
