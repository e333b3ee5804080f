package io.quorate.client.txn;

import io.quorate.api.Internal;
import java.util.List;

/**
 * @deprecated use {@link KeyLockedException}
 * @hidden
 */
@Internal
@Deprecated
public final class LocksInTheWayException extends KeyLockedException {
  public LocksInTheWayException(List<ForeignLock> locks) {
    super(locks);
  }
}
