package io.quorate.placement.node.security;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Passwords that wait to be hashed. Namespaces take turns, and so do the clients of each. Every
 * client can try logins in every namespace whose name it knows, so a full queue drops a password of
 * the client with the most. Not thread-safe.
 */
final class PasswordQueue<T> {
  /** Maximum number of passwords of a namespace. */
  static final int NAMESPACE_MAX = 256;

  /** By namespace and client. The first entry of each map is served next. None is empty. */
  private final Map<Integer, Map<String, Deque<T>>> queues = new LinkedHashMap<>();

  /** Adds a password. Returns the one that is dropped for it, which may be itself. */
  Optional<T> add(int namespace, String client, T password) {
    Map<String, Deque<T>> clients = queues.computeIfAbsent(namespace, id -> new LinkedHashMap<>());
    Deque<T> own = clients.computeIfAbsent(client, address -> new ArrayDeque<>());
    own.add(password);
    if (clients.values().stream().mapToInt(Deque::size).sum() <= NAMESPACE_MAX) {
      return Optional.empty();
    }
    Deque<T> longest = Collections.max(clients.values(), Comparator.comparingInt(Deque::size));
    T dropped = (longest.size() > own.size() ? longest : own).removeLast();
    clients.values().removeIf(Deque::isEmpty);
    return Optional.of(dropped);
  }

  /** Removes the next password. The queue must not be empty. */
  T remove() {
    return takeNext(
        queues, Map::isEmpty, clients -> takeNext(clients, Deque::isEmpty, Deque::remove));
  }

  private static <K, V, T> T takeNext(Map<K, V> line, Predicate<V> isEmpty, Function<V, T> take) {
    K first = line.keySet().iterator().next();
    V waiting = Objects.requireNonNull(line.remove(first));
    T taken = take.apply(waiting);
    if (!isEmpty.test(waiting)) {
      line.put(first, waiting);
    }
    return taken;
  }
}
