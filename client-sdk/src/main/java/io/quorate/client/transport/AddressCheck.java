package io.quorate.client.transport;

import io.quorate.concurrent.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a connection comes from a host that its certificate names, as etcd's peer port does.
 * Looks up names on threads of its own. Thread-safe; never blocks.
 */
final class AddressCheck {
  private static final int THREADS = 8;
  private static final int WAITING_MAX = 256;
  private static final long TIMEOUT_SECONDS = 10;
  private static final ThreadPoolExecutor LOOKUPS = lookupThreads();

  private AddressCheck() {}

  private static ThreadPoolExecutor lookupThreads() {
    ThreadPoolExecutor threads = new ThreadPoolExecutor(
        THREADS,
        THREADS,
        1,
        TimeUnit.MINUTES,
        new ArrayBlockingQueue<>(WAITING_MAX),
        DaemonThreads.numbered("peer-lookup"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /**
   * Completes with false also if the lookups take too long, or too many are waiting. A certificate
   * without hosts is valid everywhere.
   */
  static CompletableFuture<Boolean> matches(CertificateHosts hosts, InetAddress caller) {
    boolean listed = hosts.isEmpty() || hosts.contains(caller);
    if (listed || hosts.names().isEmpty()) {
      return CompletableFuture.completedFuture(listed);
    }
    try {
      return CompletableFuture.supplyAsync(() -> resolvesTo(hosts, caller), LOOKUPS)
          .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(false);
    }
  }

  /**
   * The reverse lookup comes first, since a certificate may list many names that do not resolve.
   */
  private static boolean resolvesTo(CertificateHosts hosts, InetAddress caller) {
    String reverse = caller.getCanonicalHostName();
    return (!reverse.equals(caller.getHostAddress()) && hosts.matchesReverse(reverse))
        || hosts.names().stream()
            .anyMatch(name -> !name.startsWith("*.") && addressesOf(name).contains(caller));
  }

  private static List<InetAddress> addressesOf(String name) {
    try {
      return List.of(InetAddress.getAllByName(name));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
