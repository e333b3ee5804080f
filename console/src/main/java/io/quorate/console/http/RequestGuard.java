package io.quorate.console.http;

import java.util.Locale;
import java.util.Optional;

/**
 * Rejects requests that a page of another site could have caused. Stateless.
 *
 * <p>A page that the user opens elsewhere can send requests to a loopback port, and by DNS
 * rebinding even read the responses. So the console checks where a browser says that a request
 * comes from, and by which host name the console was addressed.
 *
 * @param secure whether the console serves TLS
 * @param loopback whether it listens on loopback only
 */
public record RequestGuard(boolean secure, boolean loopback) {
  private static final String JSON = "application/json";

  /**
   * What is checked; absent headers are empty.
   *
   * @param api whether the path belongs to the JSON API; pages and scripts hold no data
   */
  public record Checked(
      String method,
      boolean api,
      String host,
      String origin,
      String fetchSite,
      String contentType) {}

  /** A rejection. */
  public record Rejection(int status, String message) {}

  /** Returns why the request is rejected; empty if it may pass. */
  public Optional<Rejection> check(Checked request) {
    boolean reads = request.method.equals("GET") || request.method.equals("HEAD");
    if (!reads && !(request.api && request.method.equals("POST"))) {
      return reject(405, "method " + request.method + " is not supported here");
    }
    if (loopback && !isLoopbackName(request.host)) {
      return reject(
          421,
          "this console listens on loopback: open it as http://127.0.0.1 or http://localhost, not as '"
              + request.host + "'");
    }
    if (!request.api) {
      return Optional.empty();
    }
    if (!request.origin.isEmpty() && !request.origin.equals(ownOrigin(request.host))) {
      return reject(403, "requests from other sites are rejected: origin " + request.origin);
    }
    if (!request.fetchSite.isEmpty()
        && !request.fetchSite.equals("same-origin")
        && !(reads && request.fetchSite.equals("none"))) {
      return reject(403, "requests from other sites are rejected");
    }
    // A page of another site can post forms and plain text without asking first, but not JSON.
    if (!reads && !mediaType(request.contentType).equals(JSON)) {
      return reject(415, "a request that changes something needs Content-Type: " + JSON);
    }
    return Optional.empty();
  }

  private String ownOrigin(String host) {
    return (secure ? "https://" : "http://") + host;
  }

  /** With any port: the console may be reached through a forwarded one. */
  private static boolean isLoopbackName(String host) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst(":[0-9]*$", "");
    return name.equals("localhost")
        || name.equals("[::1]")
        || name.matches("127\\.[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}");
  }

  private static String mediaType(String contentType) {
    int end = contentType.indexOf(';');
    return (end < 0 ? contentType : contentType.substring(0, end)).strip().toLowerCase(Locale.ROOT);
  }

  private static Optional<Rejection> reject(int status, String message) {
    return Optional.of(new Rejection(status, message));
  }
}
