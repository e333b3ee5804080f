package io.quorate.console.keys;

import io.quorate.client.KeyValue;
import io.quorate.client.json.TupleText;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Groups the keys below a prefix into one level of a tree, as a file manager shows a folder. Says
 * which keys to read next, and skips the content of folders. Not thread-safe.
 *
 * <p>A folder is everything up to and including the next delimiter. A delimiter directly behind the
 * prefix belongs to the name, so that {@code /registry/pods/a} lies in {@code /registry/} and not
 * in a folder without a name.
 */
public final class KeyTree {
  /**
   * One line of the level.
   *
   * @param key of a folder its prefix, with the delimiter
   * @param value empty for a folder
   */
  public record Entry(Bytes key, Optional<KeyValue> value) {
    public boolean isFolder() {
      return value.isEmpty();
    }
  }

  private final Bytes prefix;
  private final int delimiter;
  private final int limit;
  private final Bytes end;
  private final List<Entry> entries = new ArrayList<>();
  private Bytes next;
  private boolean done;

  /**
   * Starts a page.
   *
   * @param from where the page starts, as {@link #rest} of the page before it returned; empty: at
   *     the first key
   * @param limit entries of a page
   */
  public KeyTree(Bytes prefix, Bytes from, char delimiter, int limit) {
    this.prefix = prefix;
    this.delimiter = delimiter;
    this.limit = limit;
    this.end = TupleText.startingWith(prefix).end();
    this.next = from.compareTo(prefix) > 0 ? from : prefix;
    this.done = !end.isEmpty() && next.compareTo(end) >= 0;
  }

  /** Returns the keys to read next; empty if the page is complete. */
  public Optional<KeyRange> next() {
    return done || entries.size() >= limit ? Optional.empty() : Optional.of(KeyRange.of(next, end));
  }

  /**
   * Adds what was read.
   *
   * @param found the first keys of the range that {@link #next} returned, in order
   * @param more whether the range has more keys
   */
  public void add(List<KeyValue> found, boolean more) {
    for (KeyValue kv : found) {
      if (kv.key().compareTo(next) < 0) {
        continue; // In a folder that was added.
      }
      if (entries.size() >= limit || done) {
        return;
      }
      int at = delimiterAfterPrefix(kv.key());
      if (at < 0) {
        entries.add(new Entry(kv.key(), Optional.of(kv)));
        next = kv.key().next();
      } else {
        Bytes folder = kv.key().slice(0, at + 1);
        entries.add(new Entry(folder, Optional.empty()));
        next = folder.prefixEnd();
        done = next.isEmpty();
      }
    }
    done |= !more || (!end.isEmpty() && next.compareTo(end) >= 0);
  }

  private int delimiterAfterPrefix(Bytes key) {
    for (int i = prefix.length() + 1; i < key.length(); i++) {
      if (key.at(i) == delimiter) {
        return i;
      }
    }
    return -1;
  }

  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** Returns where the next page starts; empty if there is none. */
  public Optional<Bytes> rest() {
    return done ? Optional.empty() : Optional.of(next);
  }
}
