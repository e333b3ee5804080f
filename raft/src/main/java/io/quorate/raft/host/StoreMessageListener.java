package io.quorate.raft.host;

import io.quorate.api.Api;

/**
 * Receives application messages from other stores. Called on the streams' threads: must not block.
 */
@Api
@FunctionalInterface
public interface StoreMessageListener {
  void onMessage(long fromStore, byte[] message);
}
