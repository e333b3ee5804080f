package io.quorate.raft.host;

import io.quorate.api.Internal;

/**
 * @deprecated use {@link StoreMessageListener}
 * @hidden
 */
@Internal
@Deprecated
@FunctionalInterface
public interface WordListener {
  void heard(long fromStore, byte[] message);
}
