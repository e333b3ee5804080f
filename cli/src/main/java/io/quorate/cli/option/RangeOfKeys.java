package io.quorate.cli.option;

import io.quorate.model.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select keys. Filled in by picocli. */
public final class RangeOfKeys {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "KEY",
      description = "The key, or the first key of a range.")
  private @Nullable String start;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "END",
      description = "End of the range, exclusive.")
  private @Nullable String end;

  @Option(names = "--prefix", description = "All keys with the prefix KEY.")
  private boolean prefix;

  @Option(names = "--from-key", description = "All keys greater than or equal to KEY.")
  private boolean fromKey;

  /**
   * Returns the selected range.
   *
   * @param everything whether no selection means all keys; otherwise it is an error
   */
  public KeyRange range(ClientOptions cluster, boolean everything) {
    if (start == null) {
      if (!everything) {
        throw new IllegalArgumentException("no key given: set KEY or a range");
      }
      return KeyRange.ALL;
    }
    if ((end != null ? 1 : 0) + (prefix ? 1 : 0) + (fromKey ? 1 : 0) > 1) {
      throw new IllegalArgumentException("END, --prefix and --from-key cannot be used together");
    }
    // As in etcdctl, an empty END selects one key.
    if (end != null && !end.isEmpty()) {
      KeyRange range = KeyRange.of(cluster.bytes(start), cluster.bytes(end));
      if (range.isEmpty()) {
        throw new IllegalArgumentException(
            "there is no key between " + start + " and " + end + ": END must be greater");
      }
      return range;
    }
    if (prefix) {
      return cluster.startingWith(cluster.bytes(start));
    }
    return fromKey
        ? KeyRange.of(cluster.bytes(start), KeyRange.ALL.end())
        : KeyRange.single(cluster.bytes(start));
  }

  /**
   * Returns the keys to delete.
   *
   * @param allKeys whether the user has asked for the deletion of all keys
   */
  public KeyRange toDelete(ClientOptions cluster, boolean allKeys) {
    return Deletions.confirmed(range(cluster, allKeys), allKeys);
  }
}
