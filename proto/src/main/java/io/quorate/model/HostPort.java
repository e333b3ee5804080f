package io.quorate.model;

import io.quorate.api.Api;
import java.net.InetSocketAddress;

/**
 * Address of a listener, written as {@code host:port} or {@code [v6]:port}.
 *
 * @param host name or address; an IPv6 address without its brackets
 * @param port 0 (any free one) to 65535
 */
@Api
public record HostPort(String host, int port) {
  private static final String HTTP = "http://";

  public HostPort {
    if (host.isEmpty() || port < 0 || port > 65_535) {
      throw new IllegalArgumentException("not host:port: " + host + ":" + port);
    }
  }

  /**
   * Parses an address, which may start with {@code http://}.
   *
   * @param what the option or field that holds the text, for the error message
   * @throws IllegalArgumentException with a message for the user
   */
  public static HostPort parse(String what, String text) {
    String address = text.strip();
    if (address.regionMatches(/* ignoreCase= */ true, 0, HTTP, 0, HTTP.length())) {
      address = address.substring(HTTP.length());
    } else if (address.contains("://")) {
      throw new IllegalArgumentException(
          what + " '" + text + "' is a URL: use host:port; the certificate options enable TLS");
    }
    if (address.endsWith("/")) {
      address = address.substring(0, address.length() - 1);
    }
    int colon = address.lastIndexOf(':');
    String host = colon < 0 ? "" : address.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (host.isEmpty()) {
      throw new IllegalArgumentException(what + " '" + text + "' is not host:port");
    }
    int port;
    try {
      port = Integer.parseInt(address.substring(colon + 1));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(what + " '" + text + "' has no number as port", e);
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(what + " '" + text + "' has a port beyond 65535");
    }
    return new HostPort(host, port);
  }

  /** Parses an address that was written by a process of this cluster. */
  public static HostPort parse(String text) {
    return parse("address", text);
  }

  public HostPort withPort(int other) {
    return new HostPort(host, other);
  }

  /** Returns whether the host is written as a loopback address. No name is resolved. */
  public boolean isLoopback() {
    return host.matches("localhost|127\\.[.0-9]+|::1");
  }

  /**
   * Returns whether the host stands for all addresses of this machine. A process can listen there,
   * but no client can connect to it.
   */
  public boolean isWildcard() {
    return WildcardHost.matches(host);
  }

  /** Returns the host as written in {@code host:port}: an IPv6 address is in brackets. */
  public String bracketedHost() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  public InetSocketAddress toSocketAddress() {
    return host.equals("*") ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return bracketedHost() + ":" + port;
  }
}
