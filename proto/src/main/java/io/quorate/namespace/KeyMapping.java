package io.quorate.namespace;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import java.util.Optional;

/**
 * Converts between the keys that the clients of a namespace see and the stored ones. Immutable.
 *
 * <p>{@code default} needs this only in its last region. Its reserved keys all become
 * {@link NamespaceKeys#RESERVED}, which is never written, so they read as absent.
 */
@Internal
public final class KeyMapping {
  private final int namespace;
  private final KeyRange range;

  public KeyMapping(int namespace) {
    this.namespace = namespace;
    this.range = NamespaceKeys.range(namespace);
  }

  /** Returns the mapping of the namespace that a region belongs to. */
  public static KeyMapping of(KeyRange region) {
    return new KeyMapping(NamespaceKeys.of(region));
  }

  public int namespace() {
    return namespace;
  }

  /** Returns whether the keys of this region of the namespace differ from those of its clients. */
  public boolean appliesTo(KeyRange region) {
    return namespace != NamespaceKeys.DEFAULT || NamespaceKeys.endsDefault(region);
  }

  boolean isReserved(Bytes key) {
    return namespace == NamespaceKeys.DEFAULT && key.compareTo(NamespaceKeys.RESERVED) >= 0;
  }

  public Bytes stored(Bytes key) {
    if (namespace != NamespaceKeys.DEFAULT) {
      return range.start().concat(key);
    }
    return isReserved(key) ? NamespaceKeys.RESERVED : key;
  }

  public KeyRange stored(KeyRange keys) {
    return KeyRange.of(stored(keys.start()), storedEnd(keys.end()));
  }

  Bytes storedEnd(Bytes end) {
    return end.isEmpty() || isReserved(end) ? range.end() : stored(end);
  }

  /** Returns a stored key as clients see it. Both ends of the namespace become empty. */
  public Bytes visible(Bytes key) {
    if (namespace == NamespaceKeys.DEFAULT) {
      // Before the first namespace, it also has the keys after the boundary. After a drop, it may
      // end at a later one, or inside the dropped namespace.
      return NamespaceKeys.ofKey(key) != NamespaceKeys.DEFAULT ? Bytes.EMPTY : key;
    }
    return range.contains(key) ? key.slice(range.start().length(), key.length()) : Bytes.EMPTY;
  }

  /**
   * Returns the message of an error, whose regions name stored keys, with the keys as clients see
   * them.
   */
  public String visible(String message) {
    String own = namespace == NamespaceKeys.DEFAULT
        ? message
        : message.replace(range.start().toString(), "");
    return own.replace(range.end().toString(), "");
  }

  public KeyRange visible(KeyRange keys) {
    return KeyRange.of(visible(keys.start()), visible(keys.end()));
  }

  /** Returns a region as clients see it; empty if it belongs to another namespace. */
  public Optional<io.quorate.proto.RegionDescriptor> visible(
      io.quorate.proto.RegionDescriptor region) {
    KeyRange keys = Wire.range(region.getRange());
    if (!NamespaceKeys.serves(keys, namespace)) {
      return Optional.empty();
    }
    return Optional.of(
        appliesTo(keys) ? region.toBuilder().setRange(Wire.range(visible(keys))).build() : region);
  }
}
