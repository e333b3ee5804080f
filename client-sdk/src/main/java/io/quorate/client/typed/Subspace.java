package io.quorate.client.typed;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import org.jspecify.annotations.Nullable;

/** The keys that consist of a prefix and a tuple, as in FoundationDB. Immutable. */
public record Subspace(Bytes prefix) {
  /** Returns the subspace whose prefix is a tuple of these elements. */
  public static Subspace of(@Nullable Object... elements) {
    return new Subspace(Tuple.of(elements).pack());
  }

  /** Returns the subspace of the tuples in this one that start with these elements. */
  public Subspace child(@Nullable Object... elements) {
    return new Subspace(pack(elements));
  }

  /** Returns the key of the tuple of these elements. */
  public Bytes pack(@Nullable Object... elements) {
    return prefix.concat(Tuple.of(elements).pack());
  }

  /**
   * Returns the tuple after the prefix of a key.
   *
   * @throws IllegalArgumentException if the key is no tuple of this subspace
   */
  public Tuple unpack(Bytes key) {
    if (!range().contains(key)) {
      throw new IllegalArgumentException("key " + key + " is not in the subspace " + prefix);
    }
    return Tuple.unpack(key.slice(prefix.length(), key.length()));
  }

  /** Returns the range of all keys of the subspace, including the prefix itself. */
  public KeyRange range() {
    return KeyRange.of(prefix, prefix.concat(Bytes.wrap(new byte[] {(byte) TupleFormat.ESCAPE})));
  }
}
