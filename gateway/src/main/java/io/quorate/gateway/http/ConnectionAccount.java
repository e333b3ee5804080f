package io.quorate.gateway.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Charges one connection and its open calls. On the port of a namespace, that tenant pays. On a
 * shared port, the tenant of the first call pays from then on. Until its first call, and between
 * requests of HTTP/1.1, a connection of a shared port gives way to new ones. So idle connections
 * exclude neither the operator nor a health check. Thread-safe.
 */
final class ConnectionAccount {
  static final AttributeKey<ConnectionAccount> KEY = AttributeKey.valueOf("quorate-account");

  /** Heap of an idle gRPC connection. */
  static final int CONNECTION_BYTES = 10 << 10;

  /** Heap of a call that waits for its turn. */
  private static final int CALL_BYTES = 3 << 10;

  /** Calls that are always accepted, so that a flood does not exclude other clients. */
  private static final int CALLS_OF_CONNECTION = 4;

  /** The last eighth of the account is kept for connections with fewer calls. */
  private static final int FEW_CALLS = 64;

  private final ConnectionLimit limit;
  private final Channel channel;
  private final String address;

  /** Null on a port that has no accounts, or none yet. */
  private volatile @Nullable RequestMemory memory;

  /** For whom the limit counts the connection; null unless it is open. */
  @GuardedBy("this")
  private @Nullable Object owner;

  @GuardedBy("this")
  private int calls;

  @GuardedBy("this")
  private boolean unused;

  ConnectionAccount(ConnectionLimit limit, Channel channel, @Nullable RequestMemory memory) {
    this.limit = limit;
    this.channel = channel;
    this.memory = memory;
    this.address =
        channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
  }

  /** Returns the account of a connection, or of the connection of an HTTP/2 request. */
  static Optional<ConnectionAccount> of(Channel channel) {
    Channel connection = channel instanceof Http2RequestChannel ? channel.parent() : channel;
    return Optional.ofNullable(connection.attr(KEY).get());
  }

  String address() {
    return address;
  }

  /** Returns the accounts that pay for the connection now. The port must have some. */
  RequestMemory memory() {
    return Objects.requireNonNull(memory);
  }

  /** Returns the accounts of the tenant that pays for the connection, if one does. */
  Optional<RequestMemory> tenant() {
    return Optional.ofNullable(memory).filter(RequestMemory::isOfTenant);
  }

  /** Counts the connection until it is closed. Returns false if the caller must close it now. */
  boolean admit() {
    if (!tryOpen() && !(displaceUnused() && tryOpen())) {
      limit.logRefusal(address);
      return false;
    }
    setUnused(true);
    ChannelFutures.ignore(channel.closeFuture().addListener(done -> release()));
    return true;
  }

  private synchronized boolean tryOpen() {
    RequestMemory accounts = memory;
    Object counted = accounts != null && accounts.isOfTenant() ? accounts : address;
    if (!(counted instanceof RequestMemory tenant
        ? limit.tryOpen(tenant)
        : limit.tryOpen(address))) {
      return false;
    }
    if (accounts != null && !accounts.pool(State.CONNECTIONS).tryReserve(CONNECTION_BYTES)) {
      if (accounts.isOfTenant() || !limit.isWithinReserve()) {
        limit.closed(counted);
        return false;
      }
      accounts.pool(State.CONNECTIONS).add(CONNECTION_BYTES);
    }
    owner = counted;
    return true;
  }

  private boolean displaceUnused() {
    Optional<ConnectionAccount> oldest = limit.oldestUnused(address);
    oldest.ifPresent(ConnectionAccount::disconnect);
    return oldest.isPresent();
  }

  private void disconnect() {
    release();
    ProtocolDetector.closeNow(channel);
  }

  /** Charges a connection that was accepted before its port had accounts. */
  synchronized void chargeTo(RequestMemory accounts) {
    if (memory == null) {
      memory = accounts;
      if (owner != null) {
        accounts.pool(State.CONNECTIONS).add(CONNECTION_BYTES);
      }
    }
  }

  /**
   * Lets a namespace pay from now on, unless one does already. Returns false, and closes the
   * connection, if its share has no room.
   */
  boolean assignTo(int namespace) {
    RequestMemory whole = memory;
    if (whole == null || whole.isOfTenant() || tryMove(whole.of(namespace))) {
      return true;
    }
    limit.logRefusal(address);
    ProtocolDetector.closeNow(channel);
    return false;
  }

  private synchronized boolean tryMove(RequestMemory tenant) {
    if (memory().isOfTenant()) {
      return true;
    }
    int open = calls;
    if (!release()) {
      return false;
    }
    memory = tenant;
    if (!tryOpen()) {
      return false;
    }
    calls = open;
    tenant.pool(State.OPEN_CALLS).add((long) open * CALL_BYTES);
    return true;
  }

  /** Sets whether the connection has nothing in progress that its end would break. */
  synchronized void setUnused(boolean isUnused) {
    RequestMemory accounts = memory;
    boolean givesWay = isUnused && owner != null && accounts != null && !accounts.isOfTenant();
    if (givesWay != unused) {
      unused = givesWay;
      limit.setUnused(this, givesWay);
    }
  }

  /** Returns the number of charged calls. */
  synchronized int calls() {
    return calls;
  }

  /** Charges another call, if there is room. */
  synchronized boolean tryAddCall() {
    if (owner == null) {
      return false;
    }
    if (memory == null) {
      return true;
    }
    setUnused(false);
    MemoryPool account = memory().pool(State.OPEN_CALLS);
    if (calls < CALLS_OF_CONNECTION) {
      account.add(CALL_BYTES);
    } else if (calls >= FEW_CALLS && account.used() > account.limit() / 8 * 7) {
      account.refused();
      return false;
    } else if (!account.tryReserve(CALL_BYTES)) {
      return false;
    }
    calls++;
    return true;
  }

  /** Releases the calls beyond those that are still open. */
  synchronized void keepCalls(int open) {
    if (calls > open) {
      memory().pool(State.OPEN_CALLS).release((long) (calls - open) * CALL_BYTES);
      calls = open;
    }
  }

  /** Returns false if everything was released before. */
  private synchronized boolean release() {
    Object counted = owner;
    if (counted == null) {
      return false;
    }
    setUnused(false);
    keepCalls(0);
    owner = null;
    limit.closed(counted);
    RequestMemory accounts = memory;
    if (accounts != null) {
      accounts.pool(State.CONNECTIONS).release(CONNECTION_BYTES);
    }
    return true;
  }
}
