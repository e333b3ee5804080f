package io.quorate.cli.server;

import io.quorate.model.HostPort;
import java.util.List;
import java.util.stream.Stream;

/** An address in etcd's notation, whose scheme says whether it has TLS. */
record ServerUrl(HostPort address, boolean tls) {
  private static final String HTTPS = "https://";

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

  /** Returns the URL to advertise: the first one that other machines can use, or else the first one. */
  static ServerUrl advertised(String option, List<ServerUrl> urls) {
    ServerUrl chosen = urls.stream()
        .filter(url -> !url.address.host().matches("localhost|127\\.[.0-9]+|::1"))
        .findFirst()
        .orElse(urls.get(0));
    if (chosen.address.isWildcard()) {
      throw new IllegalArgumentException("other processes cannot connect to " + chosen + ": set "
          + option + " to an address of this machine");
    }
    return chosen;
  }

  @Override
  public String toString() {
    return (tls ? HTTPS : "http://") + address;
  }
}
