package io.quorate.datamove.storage;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Place in a bucket. Pure.
 *
 * @param prefix beginning of the names of all objects: empty, or it ends with a slash
 */
public record S3Location(String bucket, String prefix) {
  /**
   * Also matches a {@code java.nio.file.Path} of the text, which has only one slash after the
   * colon.
   */
  private static final Pattern TEXT = Pattern.compile("s3:/{1,2}([^/]+)(?:/+(.*))?");

  private static final Pattern SLASHES = Pattern.compile("/+");

  /** Returns whether a text from the command line names a place in a bucket. */
  public static boolean isS3(String text) {
    return text.equals("s3:") || text.startsWith("s3:/");
  }

  /** Parses {@code s3://BUCKET/PREFIX}. */
  public static S3Location parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not of the form s3://BUCKET/PREFIX");
    }
    String prefix = parts.group(2) == null ? "" : parts.group(2);
    String clean = SLASHES.matcher(prefix + "/").replaceAll("/");
    return new S3Location(parts.group(1), clean.equals("/") ? "" : clean);
  }

  S3Location folder(String name) {
    return new S3Location(bucket, prefix + name + "/");
  }

  /** Returns the name of an object. */
  String key(String name) {
    return prefix + name;
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/"
        + (prefix.isEmpty() ? "" : prefix.substring(0, prefix.length() - 1));
  }
}
