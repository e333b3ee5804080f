package io.quorate.client.call;

import io.quorate.client.RefusedException;
import io.quorate.concurrent.Futures;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs an operation in one region and falls back to several regions if its keys span them.
 * Stateless.
 */
public final class OneRegionFirst {
  private OneRegionFirst() {}

  /**
   * Returns the result of the single-region operation. If that fails because its keys span regions,
   * runs the other one.
   */
  public static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> one, Supplier<CompletableFuture<T>> several) {
    return orElse(
        one, refused -> refused.code() == RefusalCode.SPANS_REGIONS, refused -> several.get());
  }

  /**
   * Returns the result of the first way, or of the other one if the first is refused for the
   * reason.
   */
  public static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> one,
      Predicate<RefusedException> reason,
      Function<RefusedException, CompletableFuture<T>> other) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Futures.onComplete(one, (value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else if (CallResults.unwrap(failure) instanceof RefusedException refused
          && reason.test(refused)) {
        Futures.onComplete(other.apply(refused), (found, cause) -> {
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
