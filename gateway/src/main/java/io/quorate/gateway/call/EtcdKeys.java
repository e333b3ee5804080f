package io.quorate.gateway.call;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/**
 * Converts etcd's {@code key} and {@code range_end} to key ranges (etcd rpc.proto, RangeRequest).
 * Stateless.
 */
public final class EtcdKeys {
  /**
   * As range end: no upper bound. As key: the smallest possible key, since keys are never empty.
   */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  private EtcdKeys() {}

  /**
   * Returns the key range.
   *
   * @param key first key, not empty
   * @param rangeEnd empty: only this key; a zero byte: all keys from {@code key}; otherwise the
   *     exclusive end
   */
  public static KeyRange range(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return KeyRange.single(Bytes.of(key));
    }
    return KeyRange.of(Bytes.of(key), rangeEnd.equals(ZERO) ? Bytes.EMPTY : Bytes.of(rangeEnd));
  }
}
