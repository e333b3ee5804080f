package io.quorate.client.typed;

import java.util.List;
import java.util.Optional;

/**
 * Entries that a {@link Scan} has selected.
 *
 * @param revision revision of this page and of all further ones
 * @param next selects the following page in the same view; empty after the last one
 */
public record Page<K, V>(List<Entry<K, V>> entries, long revision, Optional<Scan<K>> next) {
  public Page {
    entries = List.copyOf(entries);
  }

  /**
   * Returns the token from which {@link Scan#after} reads the following page; empty after the last
   * one.
   */
  public Optional<String> nextToken() {
    return next.isEmpty() || entries.isEmpty()
        ? Optional.empty()
        : Optional.of(tokenAt(entries.get(entries.size() - 1)));
  }

  /**
   * Returns a token for the position of an entry of this page. From that of the first entry, a scan
   * in the opposite direction reads the preceding page.
   *
   * <p>A token is URL-safe text, and is valid in every process. It reveals the entry's stored key
   * and the revision.
   */
  public String tokenAt(Entry<K, V> entry) {
    return new PageToken(revision, entry.stored().key()).encode();
  }
}
