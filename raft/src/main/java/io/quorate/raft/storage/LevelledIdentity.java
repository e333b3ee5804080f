package io.quorate.raft.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.file.Checksums;
import io.quorate.model.Protocol;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of an identity file: the owner's text, and after it the feature level of the
 * directory. Pure.
 *
 * <p>Release 0.8 and older do not know this record. They ignore a comment, and refuse a line that
 * sets another {@code format}, with its text in their message. So the record has that line from the
 * first level that they do not support.
 *
 * @param text the owner's bytes, one in each character; ends with a line break
 * @param level 0 if none is recorded
 */
record LevelledIdentity(String text, long level) {
  private static final String START = "# feature level ";
  private static final Pattern RECORD = Pattern.compile("(?m)^" + START + "(\\d{1,9})?");

  /**
   * Parses a file.
   *
   * @throws DataDirectory.RefusedException if the level is corrupt, or this build does not support
   *     it
   */
  static LevelledIdentity decode(byte[] content, Path file) {
    String all = new String(content, ISO_8859_1);
    Matcher found = RECORD.matcher(all);
    if (!found.find()) {
      return new LevelledIdentity(all, 0);
    }
    long level = found.group(1) == null ? 0 : Long.parseLong(found.group(1));
    if (level == 0 || !all.startsWith(comment(level), found.start())) {
      throw new DataDirectory.RefusedException(
          file + " is corrupt (checksum mismatch of its feature level): put an intact copy back");
    }
    if (level > Protocol.FEATURE_LEVEL_MAX) {
      throw new DataDirectory.RefusedException("data directory " + file.getParent()
          + " has feature level " + level + ", this version supports " + Protocol.FEATURE_LEVEL_MAX
          + ": start the version that the cluster ran last, or a newer one");
    }
    return new LevelledIdentity(all.substring(0, found.start()), level);
  }

  byte[] encode() {
    String barrier =
        level >= Protocol.FEATURE_LEVEL_MIN ? "format=2 (feature level " + level + ")\n" : "";
    return (level == 0 ? text : text + comment(level) + barrier).getBytes(ISO_8859_1);
  }

  private static String comment(long level) {
    return START + level + ", checksum " + Checksums.hex(START + level) + "\n";
  }
}
