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
}
