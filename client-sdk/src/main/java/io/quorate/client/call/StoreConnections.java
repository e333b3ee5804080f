package io.quorate.client.call;

import io.quorate.client.ClientConfig;
import io.quorate.client.route.RegionDirectory;
import io.quorate.client.store.ClientLoad;
import io.quorate.client.store.LeaderSearch;
import io.quorate.client.store.StoreConnection;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Holds one connection per store, and replaces it when the store has a new address or incarnation.
 * Owned by {@link RegionClient}. Thread-safe.
 */
final class StoreConnections implements AutoCloseable {
  private final ClientConfig config;
  private final LongSupplier clusterId;
  private final ChannelFactory channels;
  private final Executor callbacks;
  private final long clientId;
  private final LeaderSearch leaders;
  private final Map<StoreId, StoreConnection> connections = new ConcurrentHashMap<>();
  private final ClientLoad load = new ClientLoad();
  private volatile boolean closed;

  /**
   * @param clusterId returns the cluster id, which is known after the first response from a
   *     placement driver
   */
  StoreConnections(
      ClientConfig config,
      RegionDirectory directory,
      LongSupplier clusterId,
      ChannelFactory channels,
      Executor callbacks,
      long clientId) {
    this.config = config;
    this.leaders = new VoterQueries(directory, this);
    this.clusterId = clusterId;
    this.channels = channels;
    this.callbacks = callbacks;
    this.clientId = clientId;
  }

  /** Returns the connection to a store; opens it at the first call. */
  StoreConnection get(StoreDescriptor store) {
    StoreConnection known = connections.get(store.id());
    if (known != null && isSame(known.store(), store)) {
      return known;
    }
    StoreConnection fresh = connections.compute(store.id(), (id, old) -> {
      if (old != null && isSame(old.store(), store)) {
        return old;
      }
      if (old != null) {
        old.close();
      }
      return open(store);
    });
    if (closed) {
      fresh.close();
    }
    return fresh;
  }

  /** See {@link StoreConnection#hasJustFailed}. */
  boolean hasJustFailed(StoreId store, long nowNanos) {
    StoreConnection known = connections.get(store);
    return known != null && known.hasJustFailed(nowNanos);
  }

  /** See {@link StoreConnection#isSilent}. */
  boolean isSilent(StoreId store, long nowNanos) {
    StoreConnection known = connections.get(store);
    return known != null && known.isSilent(nowNanos);
  }

  LeaderSearch leaders() {
    return leaders;
  }

  private StoreConnection open(StoreDescriptor store) {
    Envelope envelope = Wire.clientEnvelope(clusterId.getAsLong(), clientId, store.id()).toBuilder()
        .setToIncarnation(store.incarnation())
        .setUser(config.user())
        .build();
    return new StoreConnection(
        store,
        channels.openToStore(store, channels.loop()),
        envelope,
        config.limits(),
        callbacks,
        load,
        leaders);
  }

  private boolean isSame(StoreDescriptor left, StoreDescriptor right) {
    return left.incarnation() == right.incarnation()
        && channels.addressOf(left).equals(channels.addressOf(right));
  }

  @Override
  public void close() {
    closed = true;
    connections.values().forEach(StoreConnection::close);
  }
}
