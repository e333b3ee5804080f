package io.quorate.cli.server;

import io.quorate.cli.text.RawText;
import io.quorate.embedded.SplitKeys;
import io.quorate.model.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/**
 * Initial regions and replicas of a new cluster. Pure.
 *
 * @param splitKeys keys at which the regions are split
 * @param splitEven alternative: number of regions that divide YCSB's keys evenly; 0: not used
 * @param keyPrefix prefix of YCSB's keys
 * @param replicas number of replicas per region
 */
public record InitialRegions(
    List<String> splitKeys, int splitEven, String keyPrefix, int replicas) {
  public InitialRegions {
    splitKeys = List.copyOf(splitKeys);
    if (!splitKeys.isEmpty() && splitEven > 0) {
      throw new IllegalArgumentException("--split-keys and --split-even cannot be used together");
    }
    if (!RawText.isUtf8(keyPrefix + String.join(",", splitKeys))) {
      throw new IllegalArgumentException("--split-keys and --key-prefix must be UTF-8");
    }
    if (replicas < 1 || replicas > 7) {
      throw new IllegalArgumentException("--replicas must be 1 to 7, not " + replicas);
    }
  }

  public static InitialRegions oneRegion() {
    return new InitialRegions(List.of(), 0, "user", 3);
  }

  /** Returns the split keys in order. */
  public List<Bytes> keys() {
    return splitEven > 0 ? SplitKeys.evenly(splitEven, keyPrefix) : SplitKeys.of(splitKeys);
  }

  /** Returns the lines of a properties file with the names of the options. */
  public String encode() {
    String cut = splitEven > 0
        ? "split-even=" + splitEven + "\nkey-prefix=" + escape(keyPrefix) + "\n"
        : splitKeys.isEmpty() ? "" : "split-keys=" + escape(String.join(",", splitKeys)) + "\n";
    return cut + "replicas=" + replicas + "\n";
  }

  /** Escapes characters that have a meaning for java.util.Properties. */
  private static String escape(String text) {
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' || c == ' ' || c == '#' || c == '!' || c == '=' || c == ':' || c == '"'
          || c == '\'') {
        escaped.append('\\').append(c);
      } else if (c < 0x20 || c > 0x7e) {
        escaped.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  public static InitialRegions decode(Properties fields) {
    String keys = fields.getProperty("split-keys", "");
    return new InitialRegions(
        keys.isEmpty() ? List.of() : Arrays.asList(keys.split(",", -1)),
        Integer.parseInt(fields.getProperty("split-even", "0")),
        fields.getProperty("key-prefix", "user"),
        Integer.parseInt(fields.getProperty("replicas", "3")));
  }
}
