package io.quorate.client.txn;

import io.quorate.api.Internal;

/**
 * The lock that a request needs on a key.
 *
 * @hidden
 */
@Internal
public enum LockMode {
  READ,
  WRITE,
  /** A write lock that the blind updates of several transactions hold together. */
  SHARED_UPDATE
}
