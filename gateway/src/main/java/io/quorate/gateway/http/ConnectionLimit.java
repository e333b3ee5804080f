package io.quorate.gateway.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.admission.FairShare;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.RequestMemory;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of connections of a process. Each tenant has its {@link FairShare}. The other
 * connections are limited for each client address. Thread-safe.
 */
final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** All ports share the descriptors, also those of namespaces. */
  static final ConnectionLimit OF_PROCESS = ofProcess();

  private final long total;
  private final long perAddress;

  /** The number of connections of each tenant, and of each address for those of no tenant. */
  @GuardedBy("this")
  private final Map<Object, Integer> open = new HashMap<>();

  /** The connections that give way to new ones, the oldest first. */
  @GuardedBy("this")
  private final Set<ConnectionAccount> unused = new LinkedHashSet<>();

  @GuardedBy("this")
  private long count;

  @GuardedBy("this")
  private long ofTenants;

  @GuardedBy("this")
  private long loggedAt = System.nanoTime() - LOG_EVERY_NANOS;

  /** Allows one address three quarters of the total. */
  ConnectionLimit(long total) {
    this.total = total;
    this.perAddress = total - total / 4;
  }

  /**
   * Allows a third of the file descriptors. Table files take up to half, and logs and peers need
   * the rest. Allows as many as fit into their account, so that the limit of an address leaves some
   * of it.
   */
  private static ConnectionLimit ofProcess() {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    long state = Math.max(
        RequestMemory.LEAST_BYTES, MemoryBudget.stateBytes(Runtime.getRuntime().maxMemory()));
    long byHeap = state / 4 * 3 / ConnectionAccount.CONNECTION_BYTES;
    return new ConnectionLimit(descriptors > 0 ? Math.min(byHeap, descriptors / 3) : byHeap);
  }

  /** Counts a connection of no tenant, if there is room. */
  synchronized boolean tryOpen(String address) {
    if (count >= total || open.getOrDefault(address, 0) >= perAddress) {
      return false;
    }
    change(address, 1);
    return true;
  }

  /** Counts a connection of the tenant with these accounts, if its share has room. */
  synchronized boolean tryOpen(RequestMemory tenant) {
    if (FairShare.available(total, count, open.getOrDefault(tenant, 0)) < 1) {
      return false;
    }
    change(tenant, 1);
    return true;
  }

  /** @param owner the address or the tenant for which the connection was counted */
  synchronized void closed(Object owner) {
    change(owner, -1);
  }

  @GuardedBy("this")
  private void change(Object owner, int by) {
    open.merge(owner, by, (before, more) -> before + more == 0 ? null : before + more);
    count += by;
    ofTenants += owner instanceof RequestMemory ? by : 0;
  }

  /** Returns whether the connections of no tenant are so few that they fit into the reserve. */
  synchronized boolean isWithinReserve() {
    return count - ofTenants <= FairShare.reserve(total);
  }

  synchronized void setUnused(ConnectionAccount connection, boolean isUnused) {
    if (isUnused) {
      unused.add(connection);
    } else {
      unused.remove(connection);
    }
  }

  /** Returns the oldest unused connection whose end makes room for one from this address. */
  synchronized Optional<ConnectionAccount> oldestUnused(String address) {
    boolean own = open.getOrDefault(address, 0) >= perAddress;
    return unused.stream().filter(one -> !own || one.address().equals(address)).findFirst();
  }

  synchronized void logRefusal(String address) {
    long now = System.nanoTime();
    if (now - loggedAt >= LOG_EVERY_NANOS) {
      loggedAt = now;
      LOG.warn(
          "connection refused, close unused connections or raise ulimit -n and --memory: address={} open={}/{} of_namespaces={} all={}/{}",
          address,
          open.getOrDefault(address, 0),
          perAddress,
          ofTenants,
          count,
          total);
    }
  }
}
