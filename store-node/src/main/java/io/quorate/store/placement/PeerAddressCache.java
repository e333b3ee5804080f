package io.quorate.store.placement;

import io.quorate.model.GivenUp;
import io.quorate.model.LostAddress;
import io.quorate.model.Wire;
import io.quorate.proto.StoreDescriptor;
import io.quorate.raft.transport.PeerAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Addresses and incarnations of the other stores, as last received from PD. Owner:
 * {@code StoreNode}. Thread-safe.
 */
public final class PeerAddressCache implements PeerAddresses {
  private static final long NO_INCARNATION = -1;

  private final Map<Long, String> peerAddresses = new ConcurrentHashMap<>();
  private final Map<Long, String> clientAddresses = new ConcurrentHashMap<>();
  private final Map<Long, Long> incarnations = new ConcurrentHashMap<>();

  private final Supplier<OptionalLong> restoreEpoch;

  public PeerAddressCache(Supplier<OptionalLong> restoreEpoch) {
    this.restoreEpoch = restoreEpoch;
  }

  @Override
  public OptionalLong restoreEpoch() {
    return restoreEpoch.get();
  }

  @Override
  public Optional<String> address(long storeId) {
    return Optional.ofNullable(peerAddresses.get(storeId));
  }

  @Override
  public long incarnation(long storeId) {
    return incarnations.getOrDefault(storeId, 0L);
  }

  public boolean isPeerAddress(String address) {
    return peerAddresses.containsValue(address);
  }

  public boolean isClientAddress(String address) {
    return clientAddresses.containsValue(address);
  }

  /** Returns the client addresses of all stores but one. */
  public List<String> clientAddressesWithout(long storeId) {
    return clientAddresses.entrySet().stream()
        .filter(store -> store.getKey() != storeId)
        .map(Map.Entry::getValue)
        .toList();
  }

  public void learn(List<StoreDescriptor> stores) {
    for (StoreDescriptor store : stores) {
      if (GivenUp.isGivenUp(Wire.store(store))) {
        // It belongs to the epoch before a recovery, and must not connect.
        incarnations.put(store.getStoreId(), NO_INCARNATION);
      } else if (store.getIncarnation() != 0) {
        incarnations.put(store.getStoreId(), store.getIncarnation());
      }
      if (LostAddress.isLost(store.getPeerAddress())) {
        peerAddresses.remove(store.getStoreId());
        clientAddresses.remove(store.getStoreId());
      } else if (!store.getPeerAddress().isEmpty()) {
        peerAddresses.put(store.getStoreId(), store.getPeerAddress());
        clientAddresses.put(store.getStoreId(), store.getClientAddress());
      }
    }
  }
}
