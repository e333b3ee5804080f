package io.quorate.gateway.http;

/**
 * The requests that an address serves. Any other request closes its connection.
 *
 * @param grpc calls of etcd's clients and of the SDK
 * @param http plain HTTP requests
 * @param json whether these include etcd's methods; otherwise their paths are not found
 */
public record Protocols(boolean grpc, boolean http, boolean json) {
  public static final Protocols ALL = new Protocols(true, true, true);
}
