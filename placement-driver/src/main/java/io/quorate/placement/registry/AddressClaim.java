package io.quorate.placement.registry;

import io.quorate.model.HostPort;
import io.quorate.model.LostAddress;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a new store may take over the address of another one. A store with a wiped disk
 * is a new store at an old address. It must be distinguished from a second process that was given
 * the address of a live store by mistake.
 *
 * <p>The old store keeps its id, so the new one never votes in its place. The old store is drained,
 * and its replicas are replaced by regular membership changes. Each step is a log record that all
 * versions of PD apply in the same way. If a takeover is interrupted, the next join request of the
 * new store continues it.
 */
public sealed interface AddressClaim {
  /** No other store has the addresses. Register the new store. */
  record Free() implements AddressClaim {}

  /** The other store is alive. A retry does not help. */
  record Taken(String message) implements AddressClaim {}

  /** It is not known yet whether the other store is alive. Retry later. */
  record Undecided(String message) implements AddressClaim {}

  /** Propose this record, then check the claim again. */
  record Release(StoreId from, PlacementRecord next) implements AddressClaim {}

  /**
   * What the leader knows about heartbeats of a store.
   *
   * @param reported whether this leader has received a heartbeat of the store
   * @param silence time since the last heartbeat, or since the start of the leader's term
   */
  record Contact(boolean reported, Duration silence) {}

  /** Heartbeats that were in transit when a store died arrive within this time. */
  Duration LATE_HEARTBEATS = Duration.ofSeconds(3);

  /**
   * Decides about a store that has no id yet.
   *
   * @param waited how long ago the store sent its first join request
   * @param timeout time without heartbeats after which a store counts as dead
   */
  static AddressClaim judge(
      ClusterImage image,
      StoreDescriptor newcomer,
      Function<StoreId, Contact> heartbeatState,
      Duration waited,
      Duration timeout) {
    Optional<StoreDescriptor> owner = image.stores().values().stream()
        .filter(store -> store.state() != StoreDescriptor.State.RETIRED)
        .filter(store -> store.incarnation() != newcomer.incarnation())
        .filter(store -> sharesAddress(store, newcomer))
        .findFirst();
    if (owner.isEmpty()) {
      return new Free();
    }
    StoreDescriptor old = owner.get();
    Contact contact = heartbeatState.apply(old.id());
    String holder = "address " + shared(old, newcomer) + " belongs to store " + old.id();
    if (contact.silence().compareTo(timeout) >= 0) {
      return new Release(old.id(), release(old));
    }
    if (contact.reported() && waited.minus(contact.silence()).compareTo(LATE_HEARTBEATS) > 0) {
      return new Taken(
          holder
              + ", which is up: use another --listen and --peer-listen (or --advertise and --peer-advertise) for this store");
    }
    return new Undecided(
        holder + ", which sent a heartbeat " + contact.silence().toSeconds()
            + " s ago: its address can be taken over after " + timeout.toSeconds()
            + " s without heartbeats");
  }

  /**
   * Decides about a registered store. It has restarted or moved, or it is a copy of a store that
   * runs.
   *
   * @param reported the registered store as the leader lists it
   * @param waited how long ago the store sent its first join request
   * @hidden
   */
  static AddressClaim judgeMove(StoreDescriptor store, StoreStatus reported, Duration waited) {
    String registered = reported.getStore().getPeerAddress();
    Duration silence = Duration.ofMillis(reported.getSilenceMs());
    boolean stopped = reported.getUnresponsive()
        && (reported.hasStats() || silence.compareTo(LATE_HEARTBEATS) >= 0);
    if (stopped || reported.getStore().getIncarnation() != store.incarnation()) {
      return new Free();
    } else if (registered.equals(store.peerAddress())) {
      // A clone of a machine has the address of its original. It is not refused for good, since the
      // last heartbeats of a restarted store may arrive late.
      return reported.hasStats() && !reported.getStats().getStopping()
          ? new Undecided(
              "store " + store.id() + " still sends heartbeats from " + registered
                  + ". If this data directory is a copy, start this process with a new --data-dir and its own addresses")
          : new Free();
    }
    String holder = "store " + store.id() + " is registered at " + registered;
    return reported.hasStats() && waited.minus(silence).compareTo(LATE_HEARTBEATS) > 0
        ? new Taken(
            holder
                + " and is up, so this data directory is a copy: start this process with a new --data-dir")
        : new Undecided(holder + ", and may still run there");
  }

  /**
   * Returns a server on another machine that shows that the loopback client address of this one
   * identifies no store. Both are then registered {@link #atPeerAddress}. Different loopback
   * addresses stay: they may be ports that containers publish.
   *
   * @hidden
   */
  static Optional<StoreDescriptor> withSameLoopback(ClusterImage image, StoreDescriptor store) {
    if (!isRemoteServer(store) || !HostPort.parse(store.clientAddress()).isLoopback()) {
      return Optional.empty();
    }
    return image.stores().values().stream()
        .filter(other -> other.state() != StoreDescriptor.State.RETIRED && isRemoteServer(other))
        .filter(other -> other.incarnation() != store.incarnation()
            && !other.peerAddress().equals(store.peerAddress()))
        .filter(other -> other.clientAddress().equals(store.clientAddress())
            || other.clientAddress().equals(other.peerAddress()))
        .max(Comparator.comparing(other -> other.clientAddress().equals(store.clientAddress())));
  }

  private static boolean isRemoteServer(StoreDescriptor store) {
    return store.labels().containsKey(ServerMembers.LABEL)
        && !LostAddress.isLost(store.peerAddress())
        && !HostPort.parse(store.peerAddress()).isLoopback();
  }

  /**
   * Returns a server's store with its peer address as the address for the SDK.
   *
   * @hidden
   */
  static StoreDescriptor atPeerAddress(StoreDescriptor store) {
    return new StoreDescriptor(
        store.id(),
        store.incarnation(),
        store.peerAddress(),
        store.peerAddress(),
        store.labels(),
        store.state());
  }

  /**
   * Returns the next record that releases the addresses of a store. It is drained first and then
   * loses its addresses.
   */
  private static PlacementRecord release(StoreDescriptor old) {
    return switch (old.state()) {
      case UP, DISCONNECTED, DOWN ->
        new ChangeStoreState(old.id(), StoreDescriptor.State.UP, StoreDescriptor.State.DRAINING);
      case MAINTENANCE ->
        new ChangeStoreState(old.id(), StoreDescriptor.State.MAINTENANCE, StoreDescriptor.State.UP);
      case DRAINING, RETIRED -> {
        String nowhere = LostAddress.of(old.id());
        yield new RegisterStore(new StoreDescriptor(
            old.id(), old.incarnation(), nowhere, nowhere, old.labels(), old.state()));
      }
    };
  }

  private static boolean sharesAddress(StoreDescriptor one, StoreDescriptor other) {
    return has(one, other.clientAddress()) || has(one, other.peerAddress());
  }

  private static String shared(StoreDescriptor old, StoreDescriptor newcomer) {
    return has(old, newcomer.clientAddress()) ? newcomer.clientAddress() : newcomer.peerAddress();
  }

  private static boolean has(StoreDescriptor store, String address) {
    return address.equals(store.clientAddress()) || address.equals(store.peerAddress());
  }
}
