package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import java.util.Arrays;

/**
 * Encodes the storage key of a version: {@code keyspace ‖ user key, 00 as 00 FF ‖ 00 01 ‖ zeros up
 * to 32 bytes ‖ ~revision ‖ ~(sub, tombstone)}. In byte order keys ascend, and the versions of one
 * key go from newest to oldest. Stateless.
 *
 * <p>The zeros make every key at least as long as the prefix that the bloom filters use, so this
 * prefix never contains a byte of the revision. A seek is filtered by the first 31 bytes of a key,
 * a point read by the whole storage key. The tombstone bit is part of the key, so that a count
 * reads no values.
 */
public final class VersionKey {
  /** Length of the prefix for bloom filters. No encoded key has a revision byte in it. */
  public static final int PREFIX_BYTES = 32;

  /** Length of the revision (8 bytes) and the sub-revision with the tombstone bit (4 bytes). */
  public static final int SUFFIX_BYTES = 12;

  private static final byte ESCAPED_ZERO = (byte) 0xff;
  private static final byte END = 1;

  private VersionKey() {}

  /** Returns the prefix that all versions of the key have, and no version of another key. */
  public static byte[] prefix(Keyspace keyspace, Bytes key) {
    return encode(keyspace, key, 0);
  }

  /** Returns the storage key of one version. */
  public static byte[] encode(
      Keyspace keyspace, Bytes key, long revision, int sub, boolean tombstone) {
    byte[] encoded = encode(keyspace, key, SUFFIX_BYTES);
    writeSuffix(encoded, encoded.length - SUFFIX_BYTES, revision, sub, tombstone);
    return encoded;
  }

  /** Returns the storage key of a version. */
  public static byte[] encode(Keyspace keyspace, Bytes key, Version version) {
    return encode(keyspace, key, version.modRevision(), version.sub(), !version.isLive());
  }

  /**
   * Returns the position from which a seek finds the key's newest version at or below the revision.
   */
  public static byte[] seek(Keyspace keyspace, Bytes key, long revision) {
    byte[] encoded = encode(keyspace, key, SUFFIX_BYTES);
    writeSeekSuffix(encoded, encoded.length - SUFFIX_BYTES, revision);
    return encoded;
  }

  /**
   * Returns the position of {@link #seek} for another revision of the same key, without decoding
   * the key.
   */
  public static byte[] seekFrom(byte[] encoded, long revision) {
    byte[] place = encoded.clone();
    writeSeekSuffix(place, place.length - SUFFIX_BYTES, revision);
    return place;
  }

  /**
   * Returns the first position after all versions of the key that the given storage key belongs to.
   */
  public static byte[] after(byte[] encoded) {
    byte[] place = Arrays.copyOf(encoded, encoded.length + 1);
    Arrays.fill(place, encoded.length - SUFFIX_BYTES, encoded.length, (byte) 0xff);
    return place;
  }

  /** Returns the first position after the keyspace: the upper bound of an unbounded iteration. */
  public static byte[] endOf(Keyspace keyspace) {
    return new byte[] {(byte) (keyspace.prefix() + 1)};
  }

  /**
   * Returns the position before all versions of the key and of greater keys: the bound of an
   * iteration.
   */
  public static byte[] bound(Keyspace keyspace, Bytes key) {
    return prefix(keyspace, key);
  }

  private static byte[] encode(Keyspace keyspace, Bytes key, int capacity) {
    byte[] source = key.unsafeArray();
    int zeros = 0;
    for (byte b : source) {
      if (b == 0) {
        zeros++;
      }
    }
    int length = Math.max(1 + source.length + zeros + 2, PREFIX_BYTES);
    byte[] encoded = new byte[length + capacity];
    encoded[0] = keyspace.prefix();
    int at = 1;
    if (zeros == 0) {
      System.arraycopy(source, 0, encoded, 1, source.length);
      at += source.length;
    } else {
      for (byte b : source) {
        encoded[at++] = b;
        if (b == 0) {
          encoded[at++] = ESCAPED_ZERO;
        }
      }
    }
    encoded[at + 1] = END;
    return encoded;
  }

  private static void writeSuffix(byte[] to, int at, long revision, int sub, boolean tombstone) {
    BigEndian.putLong(to, at, ~revision);
    BigEndian.putInt(to, at + 8, ~(sub << 1 | (tombstone ? 1 : 0)));
  }

  private static void writeSeekSuffix(byte[] to, int at, long revision) {
    BigEndian.putLong(to, at, ~revision);
    BigEndian.putInt(to, at + 8, 0);
  }

  /** Returns the user key of a storage key. */
  public static Bytes key(byte[] encoded) {
    int zeros = 0;
    int at = 1;
    while (encoded[at] != 0 || encoded[at + 1] != END) {
      if (encoded[at] == 0) {
        zeros++;
        at++;
      }
      at++;
    }
    if (zeros == 0) {
      return Bytes.wrap(Arrays.copyOfRange(encoded, 1, at));
    }
    byte[] key = new byte[at - 1 - zeros];
    int from = 1;
    for (int i = 0; i < key.length; i++) {
      key[i] = encoded[from++];
      if (key[i] == 0) {
        from++;
      }
    }
    return Bytes.wrap(key);
  }

  public static long revision(byte[] encoded) {
    return ~BigEndian.getLong(encoded, encoded.length - SUFFIX_BYTES);
  }

  public static int sub(byte[] encoded) {
    return ~BigEndian.getInt(encoded, encoded.length - 4) >>> 1;
  }

  public static boolean isTombstone(byte[] encoded) {
    return (encoded[encoded.length - 1] & 1) == 0;
  }

  /** Returns whether both storage keys are versions of the same user key. */
  public static boolean sameKey(byte[] left, byte[] right) {
    return left.length == right.length
        && Arrays.equals(
            left, 0, left.length - SUFFIX_BYTES, right, 0, right.length - SUFFIX_BYTES);
  }
}
