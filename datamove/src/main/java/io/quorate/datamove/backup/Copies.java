package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.Futures;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The outcome of a backup or restore, by namespace. A failure in the first namespace ends the copy
 * instead. Not thread-safe.
 *
 * @param copied results by name; that of the client's own namespace is the first
 * @param leftOut reasons by name
 * @hidden
 */
@Internal
public record Copies<T>(Map<String, T> copied, Map<String, String> leftOut) {
  Copies() {
    this(new LinkedHashMap<>(), new LinkedHashMap<>());
  }

  public static <T> Copies<T> of(String name, T result) {
    Copies<T> one = new Copies<>();
    one.copied.put(name, result);
    return one;
  }

  /** Adds the outcomes of further namespaces. */
  public Copies<T> and(Copies<T> others) {
    copied.putAll(others.copied);
    leftOut.putAll(others.leftOut);
    return this;
  }

  /** Copies a tenant, or records why that has failed. */
  void attempt(String name, Supplier<T> copy) {
    try {
      copied.put(name, copy.get());
    } catch (RuntimeException e) {
      // Catch all exceptions: whatever one tenant's data or barriers cause must not end the copy
      // of the others.
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      Throwable cause = Futures.cause(e);
      leftOut.put(name, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
  }

  /** Returns the result of the client's own namespace. */
  public T first() {
    return copied.values().iterator().next();
  }

  /** Same, but throws {@link BackupException} if a namespace was left out. */
  public T requireWhole() {
    if (!leftOut.isEmpty()) {
      throw new BackupException("all namespaces are complete except "
          + leftOut.entrySet().stream()
              .map(one -> one.getKey() + ": " + one.getValue())
              .collect(Collectors.joining("; ")));
    }
    return first();
  }
}
