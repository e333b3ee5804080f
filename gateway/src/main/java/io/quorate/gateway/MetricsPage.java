package io.quorate.gateway;

import io.quorate.gateway.http.HttpPages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The pages of the port of a namespace, whose metrics wait for PD. Thread-safe. */
record MetricsPage(HttpPages others, Supplier<CompletableFuture<String>> metrics)
    implements HttpPages {
  @Override
  public Optional<CompletableFuture<Page>> find(String path) {
    return find(path, Map.of());
  }

  @Override
  public Optional<CompletableFuture<Page>> find(String path, Map<String, List<String>> query) {
    return path.equals("/metrics")
        ? Optional.of(
            metrics.get().thenApply(text -> new Page(200, "text/plain; version=0.0.4", text)))
        : others.find(path, query);
  }
}
