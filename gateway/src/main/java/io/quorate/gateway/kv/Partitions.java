package io.quorate.gateway.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Divides lists for messages of limited size. Pure. */
public final class Partitions {
  private Partitions() {}

  /** Returns consecutive sublists of at most the given size. A larger element is alone in its sublist. */
  public static <T> List<List<T>> bySize(List<T> elements, ToLongFunction<T> size, long maxBytes) {
    List<List<T>> parts = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < elements.size(); i++) {
      long next = size.applyAsLong(elements.get(i));
      if (i > from && bytes + next > maxBytes) {
        parts.add(elements.subList(from, i));
        from = i;
        bytes = 0;
      }
      bytes += next;
    }
    if (from < elements.size()) {
      parts.add(elements.subList(from, elements.size()));
    }
    return parts;
  }
}
