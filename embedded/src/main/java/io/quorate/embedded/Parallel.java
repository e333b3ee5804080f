package io.quorate.embedded;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Runs blocking work for several nodes, each on a thread of its own. */
final class Parallel {
  private Parallel() {}

  /** Returns when all tasks have ended, also if one has failed. */
  static <T> void forEach(Collection<T> items, Consumer<T> work) {
    CompletableFuture<?>[] tasks = items.stream()
        .map(item ->
            CompletableFuture.runAsync(() -> work.accept(item), task -> new Thread(task).start()))
        .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(tasks).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
