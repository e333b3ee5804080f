package io.quorate.cli;

import java.security.Security;

/**
 * Limits how long the JVM and gRPC cache host names. A restarted pod keeps its name and gets a new
 * address.
 */
final class NameCache {
  private static final String TTL = "networkaddress.cache.ttl";
  private static final String SECONDS = "1";

  private NameCache() {}

  /** Must be called before the first lookup. A time that the user has set is kept. */
  static void shorten() {
    if (Security.getProperty(TTL) == null
        && System.getProperty(TTL) == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty(TTL, SECONDS);
      // The name of a pod does not exist while the pod is replaced.
      Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
      // gRPC has a cache of its own, and reads a system property.
      System.setProperty(TTL, SECONDS);
    }
  }
}
