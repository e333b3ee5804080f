package io.quorate.console.api;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Puts parts into a response that a user may see only with further rights. Stateless. */
final class Permitted {
  private static final int FORBIDDEN = 403;

  private Permitted() {}

  /** Puts the result under the name; leaves it out if the user lacks the permission. */
  static void put(Map<String, Object> json, String name, CompletableFuture<?> result) {
    result(result).ifPresent(found -> json.put(name, found));
  }

  /** Returns the result; empty if the user lacks the permission. */
  static <T> Optional<T> result(CompletableFuture<T> result) {
    try {
      return Optional.of(result.join());
    } catch (RuntimeException e) {
      if (ApiErrors.of(e).status() != FORBIDDEN) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
