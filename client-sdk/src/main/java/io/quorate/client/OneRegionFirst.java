package io.quorate.client;

import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs an operation in one region and falls back to several regions if its keys span them. Stateless. */
final class OneRegionFirst {
  private OneRegionFirst() {}

  /**
   * Returns the result of the single-region operation. If that fails because its keys span regions, runs the other one.
   */
  static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> one, Supplier<CompletableFuture<T>> several) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused = one.whenComplete((value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else if (failure instanceof RefusedException refused
          && refused.code() == RefusalCode.SPANS_REGIONS) {
        var unusedToo = several.get().whenComplete((found, cause) -> {
          if (cause == null) {
            result.complete(found);
          } else {
            result.completeExceptionally(CallResults.unwrap(cause));
          }
        });
      } else {
        result.completeExceptionally(failure);
      }
    });
    return result;
  }
}
