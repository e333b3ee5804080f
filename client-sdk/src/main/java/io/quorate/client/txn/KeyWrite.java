package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import org.jspecify.annotations.Nullable;

/**
 * The write of a transaction to one key.
 *
 * @param key written once per transaction
 * @param value new value; null deletes the key
 * @param lease id of the lease to attach; 0 for none
 * @param sub position among the writes of the transaction, from 0; defines the order of its events
 * @param ttlMillis time to live; 0 for none
 * @param blind whether the transaction has not read the key, so that writes after its start are no
 *     conflicts
 * @param evaluated an update of the key, the deletion of a range that starts at it, or the append
 *     for which the key is a placeholder; the region evaluates it, and {@code value} is null
 * @param keepDeadline whether the time to live continues; the transaction has read the key then
 * @param keepLease whether {@code lease} is the one that the transaction has read at the key, and
 *     not one that it has named
 * @param shared whether a blind update asks for a lock that it shares with other updates
 * @hidden
 */
@Internal
public record KeyWrite(
    Bytes key,
    @Nullable Bytes value,
    long lease,
    int sub,
    long ttlMillis,
    boolean blind,
    @Nullable TxnOp evaluated,
    boolean keepDeadline,
    boolean keepLease,
    boolean shared) {
  /** Creates a write that starts the time to live again. */
  public KeyWrite(
      Bytes key,
      @Nullable Bytes value,
      long lease,
      int sub,
      long ttlMillis,
      boolean blind,
      @Nullable TxnOp evaluated) {
    this(key, value, lease, sub, ttlMillis, blind, evaluated, false, false, false);
  }

  /** Creates a put without a time to live, or a deletion, of a key that must not have changed. */
  public KeyWrite(Bytes key, @Nullable Bytes value, long lease, int sub) {
    this(key, value, lease, sub, 0, false, null);
  }

  static KeyWrite put(KeyValue kv, int sub, boolean keepDeadline, boolean keepLease) {
    return new KeyWrite(
        kv.key(),
        kv.value(),
        kv.lease(),
        sub,
        kv.ttlMillis(),
        false,
        null,
        keepDeadline && kv.ttlMillis() > 0,
        keepLease && kv.lease() != 0,
        false);
  }
  /** Returns a write whose value or deadline depends on the key's version. */
  static KeyWrite evaluating(Bytes key, TxnOp write, int sub) {
    return new KeyWrite(key, null, 0, sub, 0, false, write);
  }

  /**
   * Returns the write of an append. It locks a unique key that never exists, right after the
   * sequential key of the start revision. That key becomes the primary, so that the region with the
   * end of the sequence decides the transaction.
   */
  static KeyWrite append(TxnOp.Append append, long start, Bytes unique, int sub) {
    Bytes placeholder = SequentialKeys.of(append.prefix(), start).next().concat(unique);
    return new KeyWrite(placeholder, null, 0, sub, 0, true, append);
  }

  /** Returns the deletion of a range of any size, which must be within one region. */
  static KeyWrite deleteRange(KeyRange range) {
    return new KeyWrite(
        range.start(), null, 0, 0, 0, true, TxnOp.delete(range, DeleteOptions.DEFAULT));
  }

  /** Returns the key, or the range of a deletion. */
  KeyRange keys() {
    return evaluated instanceof TxnOp.Delete delete ? delete.range() : KeyRange.single(key);
  }

  boolean isRange() {
    return evaluated instanceof TxnOp.Delete;
  }

  KeyWrite at(int position) {
    return new KeyWrite(
        key, value, lease, position, ttlMillis, blind, evaluated, keepDeadline, keepLease, shared);
  }

  KeyWrite asBlind() {
    return new KeyWrite(
        key, value, lease, sub, ttlMillis, true, evaluated, keepDeadline, keepLease, shared);
  }

  KeyWrite withSharing(boolean shares) {
    return new KeyWrite(
        key, value, lease, sub, ttlMillis, blind, evaluated, keepDeadline, keepLease, shares);
  }

  boolean isBlindUpdate() {
    return blind && evaluated instanceof TxnOp.Update;
  }

  boolean isAppend() {
    return evaluated instanceof TxnOp.Append;
  }

  boolean isDeletion() {
    return value == null && evaluated == null;
  }
  /** Returns the estimated size in a message in bytes. */
  public int weight() {
    int appended = evaluated instanceof TxnOp.Append append
        ? append.prefix().length() + append.value().length()
        : 0;
    return 32 + key.length() + (value == null ? 0 : value.length()) + appended;
  }
}
