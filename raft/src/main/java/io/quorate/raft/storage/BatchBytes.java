package io.quorate.raft.storage;

import io.quorate.api.Internal;

/**
 * @deprecated use {@link WriteBatchEncoder}
 * @hidden
 */
@Internal
@Deprecated
public final class BatchBytes extends WriteBatchEncoder {
  public BatchBytes(int expectedBytes) {
    super(expectedBytes);
  }

  @Override
  public BatchBytes put(int family, byte[] key, byte[] value) {
    super.put(family, key, value);
    return this;
  }

  @Override
  public BatchBytes delete(int family, byte[] key) {
    super.delete(family, key);
    return this;
  }

  @Override
  public BatchBytes deleteRange(int family, byte[] from, byte[] until) {
    super.deleteRange(family, from, until);
    return this;
  }
}
