package io.quorate.store;

import io.quorate.model.StoreId;
import io.quorate.region.engine.StoreEngine;
import io.quorate.store.health.LeadershipHandoverLoop;
import io.quorate.store.placement.HeartbeatLoop;
import io.quorate.store.serve.StoreService;
import io.quorate.store.serve.WatchService;
import java.time.Duration;

/**
 * Takes a store out of service, before its parts are closed. Blocks the thread that closes the
 * store.
 */
record StoreShutdown(
    StoreConfig config,
    StoreId store,
    StorePorts ports,
    StoreEngine engine,
    HeartbeatLoop heartbeats,
    StoreService exchange,
    WatchService watches) {
  /** Time to tell etcd's clients that their streams must continue at another store. */
  private static final Duration STREAM_END_GRACE = Duration.ofMillis(200);

  /** Transfers the leaderships and waits for pending requests, as far as the store still can. */
  void run() {
    if (engine.database().hasFailed()) {
      // The store can neither answer nor transfer a leadership: its log takes no entry.
      disconnectPeers();
      ports.clients().close(STREAM_END_GRACE);
      return;
    }
    heartbeats.stopping();
    new LeadershipHandoverLoop(engine, store).run(config.shutdownTimeout().dividedBy(2));
    exchange.closeWhenIdle();
    watches.close();
    ports.clients().close(config.shutdownTimeout().dividedBy(4));
  }

  /** Ends all connections at once. */
  void disconnect() {
    disconnectPeers();
    ports.clients().close();
  }

  /** Other replicas then elect new leaders without waiting for an election timeout. */
  private void disconnectPeers() {
    engine.raft().disconnect();
    ports.peers().close();
  }
}
