package io.quorate.embedded;

import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreNode;
import java.util.List;
import java.util.Optional;

/**
 * Starts and stops the stores and placement drivers of an embedded cluster, as
 * {@link EmbeddedCluster} describes. Thread-safe, except for concurrent calls for the same node.
 */
sealed interface Nodes permits Servers, SeparateNodes {
  /** Starts all nodes but the retired stores. New stores join in the order of their numbers. */
  void startAll();

  void startStore(int store);

  void stopStore(int store);

  void killStore(int store);

  void startPd(int member);

  void stopPd(int member);

  Optional<StoreNode> store(int store);

  List<StoreNode> runningStores();

  /** Returns the addresses of a store that was started at least once. */
  StoreAddresses addresses(int store);

  List<String> pdAddresses();

  /** Transfers no leadership, since no node remains that could take it. */
  void killAll();
}
