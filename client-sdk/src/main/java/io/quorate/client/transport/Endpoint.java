package io.quorate.client.transport;

import io.quorate.api.Api;
import io.quorate.model.HostPort;
import java.util.Arrays;
import java.util.List;

/**
 * Address of a server with an explicit port, see {@link HostPort}.
 *
 * @param host name or address; an IPv6 address is in brackets
 * @param port 1 to 65535
 */
@Api
public record Endpoint(String host, int port) {
  public Endpoint {
    if (host.isEmpty() || port < 1 || port > 65_535) {
      throw new IllegalArgumentException("not a host:port address: " + host + ":" + port);
    }
  }

  /** Parses {@code host:port} or {@code [v6]:port}. */
  public static Endpoint parse(String text) {
    HostPort address;
    try {
      address = HostPort.parse(text.strip());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("not a host:port address: " + e.getMessage(), e);
    }
    return new Endpoint(address.bracketedHost(), address.port());
  }

  /** Parses one or more addresses separated by commas. */
  public static List<Endpoint> parseList(String text) {
    List<Endpoint> endpoints = Arrays.stream(text.split(",", -1))
        .filter(part -> !part.isBlank())
        .map(Endpoint::parse)
        .toList();
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("no address in '" + text + "': use host:port,host:port");
    }
    return endpoints;
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
