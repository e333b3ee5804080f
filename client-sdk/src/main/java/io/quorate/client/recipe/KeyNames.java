package io.quorate.client.recipe;

import io.quorate.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The last part of the keys of recipes, after their name and a slash. It has no slash itself, so
 * the keys of the name {@code a} differ from those of {@code a/b}. Pure.
 */
final class KeyNames {
  private static final int ID_BYTES = 33;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}");

  private KeyNames() {}

  /** Returns the id of a waiter or an item. */
  static Bytes id(long first, long second) {
    return Bytes.utf8(String.format(Locale.ROOT, "%016x-%016x", first, second));
  }

  static boolean isId(Bytes part) {
    return part.length() == ID_BYTES && ID.matcher(part.toUtf8()).matches();
  }

  /** Returns whether a key consists of the prefix and an id. */
  static boolean hasId(Bytes prefix, Bytes key) {
    return key.startsWith(prefix) && isId(key.slice(prefix.length(), key.length()));
  }

  /**
   * Returns the part for a name that the user has chosen. As in a URL, it has {@code %2F} for a
   * slash and {@code %25} for a percent sign. It is never an id.
   */
  static Bytes escaped(Bytes name) {
    boolean id = isId(name);
    ByteArrayOutputStream part = new ByteArrayOutputStream();
    for (byte each : name.unsafeArray()) {
      if (each == '/' || each == '%' || (id && each == '-')) {
        part.writeBytes(Bytes.utf8(String.format(Locale.ROOT, "%%%02X", each)).unsafeArray());
      } else {
        part.write(each);
      }
    }
    return Bytes.wrap(part.toByteArray());
  }

  /** Returns whether a key consists of the prefix and a part that {@link #escaped} can return. */
  static boolean hasEscaped(Bytes prefix, Bytes key) {
    Bytes part = key.slice(prefix.length(), key.length());
    return !isId(part) && part.toUtf8().indexOf('/') < 0;
  }
}
