package io.quorate.cli.server;

import io.quorate.model.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** An address in etcd's notation, whose scheme says whether it has TLS. */
record ServerUrl(HostPort address, boolean tls) {
  private static final String HTTPS = "https://";
  static final String LOOPBACK = "127.0.0.1";

  /** @param option for the error message */
  static ServerUrl parse(String option, String text) {
    String url = text.strip();
    boolean tls = url.startsWith(HTTPS);
    if (!tls && url.contains("://") && !url.startsWith("http://")) {
      throw new IllegalArgumentException(
          option + " '" + text + "' is not supported: use http://HOST:PORT or https://HOST:PORT");
    }
    HostPort address = HostPort.parse(option, tls ? url.substring(HTTPS.length()) : url);
    if (address.port() == 0) {
      throw new IllegalArgumentException(option + " '" + text + "' needs a port other than 0");
    }
    return new ServerUrl(address, tls);
  }

  /** Parses one or more URLs separated by commas. */
  static List<ServerUrl> parseList(String option, String text) {
    return Stream.of(text.split(",", -1))
        .map(url -> parse(option, url))
        .distinct()
        .toList();
  }

  /**
   * Like {@link #parseList}, without {@code localhost} if its address is listed, too. A port can be
   * bound only once.
   */
  static List<ServerUrl> parseListening(String option, String text) {
    List<ServerUrl> urls = parseList(option, text);
    return urls.stream()
        .filter(url ->
            !url.address.host().equals("localhost") || !urls.contains(url.withHost(LOOPBACK)))
        .toList();
  }

  /**
   * Returns the URL to advertise: the first one that other machines can use, or else the first one.
   */
  static ServerUrl preferred(List<ServerUrl> urls) {
    return urls.stream()
        .filter(url -> !url.address.isLoopback())
        .min(Comparator.comparing(url -> url.address.isWildcard()))
        .orElse(urls.get(0));
  }

  /** Refuses a wildcard, for which this option must give an address. */
  ServerUrl requireReachable(String option) {
    if (address.isWildcard()) {
      throw new IllegalArgumentException("other processes cannot connect to " + this + ": set "
          + option + " to an address of this machine");
    }
    return this;
  }

  /** Replaces a wildcard by a host. */
  ServerUrl orOn(String host) {
    return address.isWildcard() ? withHost(host) : this;
  }

  private ServerUrl withHost(String host) {
    return new ServerUrl(new HostPort(host, address.port()), tls);
  }

  /**
   * Returns whether both URLs are equal once their names are resolved, as etcd compares them. May
   * block on DNS.
   */
  boolean resolvesLike(ServerUrl other) {
    return equals(other)
        || (equals(other.withHost(address.host()))
            && !Collections.disjoint(resolve(), other.resolve()));
  }

  private List<InetAddress> resolve() {
    try {
      return List.of(InetAddress.getAllByName(address.host()));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public String toString() {
    return (tls ? HTTPS : "http://") + address;
  }
}
