package io.quorate.lab.duet;

import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * What one cluster did in one window. Immutable.
 *
 * @param threadNanos processor time by thread name
 */
record Cost(long operations, Map<String, Long> threadNanos) {
  /**
   * Threads of flushes, compactions and the garbage collection of versions, with names cut as the
   * kernel does.
   */
  private static final Pattern BACKGROUND =
      Pattern.compile("rocksdb:.*|region-(history|compacti|blobs).*");

  private static final Pattern COMPILERS = Pattern.compile("C[12] CompilerThre.*");

  /** Returns the time of all threads that are neither background work nor the JVM's compilers. */
  long foregroundNanos() {
    return nanos(
        name -> !BACKGROUND.matcher(name).matches() && !COMPILERS.matcher(name).matches());
  }

  long backgroundNanos() {
    return nanos(BACKGROUND.asMatchPredicate());
  }

  long compilerNanos() {
    return nanos(COMPILERS.asMatchPredicate());
  }

  private long nanos(Predicate<String> threads) {
    return threadNanos.entrySet().stream()
        .filter(thread -> threads.test(thread.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
