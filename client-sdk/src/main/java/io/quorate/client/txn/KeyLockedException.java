package io.quorate.client.txn;

import io.quorate.api.Internal;
import java.util.List;

/**
 * A read met locks of other transactions. Caught inside the SDK; callers never see it.
 *
 * @hidden
 */
@Internal
public final class KeyLockedException extends RuntimeException {
  private final transient List<ForeignLock> locks;

  public KeyLockedException(List<ForeignLock> locks) {
    super(locks.size() + " keys are locked by other transactions", null, false, false);
    this.locks = List.copyOf(locks);
  }

  List<ForeignLock> locks() {
    return locks;
  }
}
