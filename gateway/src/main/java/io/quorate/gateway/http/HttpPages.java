package io.quorate.gateway.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves GET requests other than etcd's methods: version, health, metrics. Thread-safe, never
 * blocks.
 */
@FunctionalInterface
public interface HttpPages {
  /**
   * A response.
   *
   * @param status HTTP status code
   * @param type content type
   * @param body text
   */
  record Page(int status, String type, String body) {}

  /** Returns the page of a path; empty if there is none. */
  Optional<CompletableFuture<Page>> find(String path);

  /**
   * Returns the page of a path with a query; empty if there is none.
   *
   * @param query values by name
   */
  default Optional<CompletableFuture<Page>> find(String path, Map<String, List<String>> query) {
    return find(path);
  }
}
