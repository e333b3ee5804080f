package io.quorate.namespace;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;

/**
 * Places namespaces in the stored keyspace. Pure.
 *
 * <p>The keys of a namespace have a prefix: nine bytes {@code ff}, {@code ns}, and its id in four
 * bytes. The keys of {@code default} have none. Regions are split at these prefixes, so the start
 * of a region says whose it is. Only the emptied regions of a dropped namespace are merged over
 * one. Until the first such split, {@code default} has all keys.
 *
 * @hidden
 */
@Internal
public final class NamespaceKeys {
  /** Id of the namespace {@code default}. */
  public static final int DEFAULT = 0;

  public static final String DEFAULT_NAME = "default";

  /**
   * The first key that {@code default} loses with the first namespace. It is above every lease id.
   */
  public static final Bytes RESERVED = Bytes.fromHex("ff".repeat(9));

  private static final Bytes MARK = RESERVED.concat(Bytes.utf8("ns"));
  private static final int PREFIX_BYTES = MARK.length() + Integer.BYTES;

  private NamespaceKeys() {}

  /** Returns the prefix of the keys of a namespace. */
  public static Bytes prefix(int namespace) {
    return namespace == DEFAULT
        ? Bytes.EMPTY
        : MARK.concat(
            Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(namespace).array()));
  }

  /**
   * Returns the stored keys of a namespace. Those of {@code default} end where the first other one
   * begins.
   */
  public static KeyRange range(int namespace) {
    return KeyRange.of(prefix(namespace), prefix(namespace + 1));
  }

  /** Returns the namespace of the region with this range. */
  public static int of(KeyRange region) {
    return ofKey(region.start());
  }

  /** Returns the namespace whose prefix a stored key has. */
  public static int ofKey(Bytes key) {
    return key.length() >= PREFIX_BYTES && key.startsWith(MARK)
        ? ByteBuffer.wrap(key.unsafeArray()).getInt(MARK.length())
        : DEFAULT;
  }

  /** Returns whether the regions of a namespace begin at this key. */
  public static boolean isBoundary(Bytes key) {
    return key.length() == PREFIX_BYTES && ofKey(key) != DEFAULT;
  }

  /**
   * Returns whether this is the region after the last namespace, from which new ones are split. It
   * serves no request.
   */
  public static boolean isUnused(KeyRange region) {
    return region.isUnbounded() && of(region) != DEFAULT;
  }

  /** Returns whether the region with this range serves the namespace. */
  public static boolean serves(KeyRange region, int namespace) {
    return of(region) == namespace && !isUnused(region);
  }

  /** Returns whether this is the last region of {@code default} in a cluster with namespaces. */
  public static boolean endsDefault(KeyRange region) {
    return ofKey(region.end()) != DEFAULT && of(region) == DEFAULT;
  }

  /**
   * Returns whether an ordinary split at this key leaves both parts in the namespace of the region.
   */
  public static boolean maySplit(KeyRange region, Bytes key) {
    return serves(region, ofKey(key)) && !(endsDefault(region) && key.compareTo(RESERVED) >= 0);
  }

  /** Returns whether two neighbours belong to the same namespace. */
  public static boolean mayMerge(KeyRange left, KeyRange right) {
    return of(left) == of(right);
  }
}
