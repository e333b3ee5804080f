package io.quorate.region.transaction;

import io.quorate.model.KeyRange;

/**
 * Lock on keys that a transaction has read. No other transaction can write there, not even keys
 * that do not exist yet.
 *
 * @param range one or more keys
 */
public record ReadLock(KeyRange range, LockHolder lockHolder) implements Lock {
  @Override
  public long minCommit() {
    return lockHolder.start() + 1;
  }
}
