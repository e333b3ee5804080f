package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.model.Bytes;

/**
 * Unique id of one attempt of a transaction over several regions. Its text can be stored and parsed
 * again.
 *
 * @param id 16 random bytes
 * @param start start revision
 * @param primary key whose region decides the transaction
 */
@Api
public record TransactionId(Bytes id, long start, Bytes primary) {
  /** Length of an id in bytes. */
  public static final int ID_BYTES = 16;

  /** Parses the text that {@link #toString} returns. */
  public static TransactionId parse(String text) {
    String[] parts = text.split("-", -1);
    try {
      if (parts.length == 3 && parts[0].length() == 2 * ID_BYTES) {
        return new TransactionId(
            Bytes.fromHex(parts[0]), Long.parseLong(parts[1]), Bytes.fromHex(parts[2]));
      }
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException("'" + text + "' is not a transaction id", malformed);
    }
    throw new IllegalArgumentException("'" + text + "' is not a transaction id");
  }

  /** Returns whether this transaction is older. Equal start revisions are ordered by id. */
  public boolean isOlderThan(TransactionId other) {
    return start == other.start ? id.compareTo(other.id) < 0 : start < other.start;
  }

  @Override
  public String toString() {
    return id.toHex() + "-" + start + "-" + primary.toHex();
  }
}
