package io.quorate.store;

import io.quorate.api.Internal;
import io.quorate.failure.Advice;
import io.quorate.file.Checksums;
import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.Map;

/**
 * Identity of a store, which is bound to its data directory. A store with a wiped directory is a
 * new store.
 *
 * @param clusterId id of its cluster; 0 before it has joined
 * @param store id assigned by PD; {@link StoreId#NONE} before it has joined
 * @param incarnation random number of the data directory; never 0
 * @hidden
 */
@Internal
public record StoreIdentity(long clusterId, StoreId store, long incarnation) {
  private static final String HEAD =
      "# Identity of a Quorate store. Not to be edited, copied or removed.\n";
  private static final int FORMAT = 1;

  /** Creates the identity of a new store, which PD does not know yet. */
  static StoreIdentity unjoined(long incarnation) {
    return new StoreIdentity(0, StoreId.NONE, incarnation);
  }

  boolean joined() {
    return !store.equals(StoreId.NONE);
  }

  StoreIdentity joined(long cluster, StoreId as) {
    return new StoreIdentity(cluster, as, incarnation);
  }

  /** Returns the content of the identity file. */
  String encode() {
    String body = HEAD
        + "format=" + FORMAT + "\n"
        + "kind=store\n"
        + "cluster=" + Long.toHexString(clusterId) + "\n"
        + "store=" + store + "\n"
        + "incarnation=" + Long.toHexString(incarnation) + "\n";
    return body + "checksum=" + Checksums.hex(body) + "\n";
  }

  /**
   * Parses the result of {@link #encode}.
   *
   * @throws StoreStartException if the text is corrupt, or of another kind or a later format
   */
  static StoreIdentity decode(String text, String file) {
    Map<String, String> fields = new HashMap<>();
    text.lines().filter(line -> line.indexOf('=') > 0).forEach(line -> {
      int at = line.indexOf('=');
      fields.put(line.substring(0, at), line.substring(at + 1));
    });
    if (!Integer.toString(FORMAT).equals(fields.get("format"))) {
      throw new StoreStartException(
          file + " has format " + fields.get("format") + ", this version reads format " + FORMAT
              + ": run the version that wrote it, or a newer one");
    }
    if (!"store".equals(fields.get("kind"))) {
      throw new StoreStartException(file + " belongs to a " + fields.get("kind")
          + ", not to a store: set --data-dir to the directory of a store");
    }
    int end = text.indexOf("checksum=");
    if (end < 0 || !Checksums.hex(text.substring(0, end)).equals(fields.get("checksum"))) {
      throw corruption(file);
    }
    try {
      return new StoreIdentity(
          Long.parseUnsignedLong(fields.getOrDefault("cluster", ""), 16),
          new StoreId(Long.parseLong(fields.getOrDefault("store", ""))),
          Long.parseUnsignedLong(fields.getOrDefault("incarnation", ""), 16));
    } catch (NumberFormatException e) {
      throw corruption(file);
    }
  }

  private static StoreStartException corruption(String file) {
    return new StoreStartException(
        file + " is corrupt (checksum mismatch): put an intact copy of it back. "
            + Advice.NEW_DIRECTORY);
  }
}
