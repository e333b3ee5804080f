package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.client.placement.AuthView;
import io.quorate.namespace.NamespaceKeys;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * The clients by which a server reaches the namespaces, each opened at its first use. They are
 * closed with their parent. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class NamespaceClients {
  private final QuorateClient parent;
  private final boolean cleaner;
  private final Map<Integer, Opened> opened = new ConcurrentHashMap<>();

  private record Opened(QuorateClient client, AuthView users) {}

  /** @param cleaner see {@link io.quorate.namespace.Selection#CLEANER} */
  public NamespaceClients(QuorateClient parent, boolean cleaner) {
    this.cleaner = cleaner;
    this.parent = parent;
  }

  /** Returns the client of a namespace. Never blocks. */
  public QuorateClient of(int namespace) {
    return namespace == NamespaceKeys.DEFAULT ? parent : open(namespace).client();
  }

  /** Returns the users and roles of a namespace. Never blocks. */
  public AuthView users(int namespace) {
    return open(namespace).users();
  }

  private Opened open(int namespace) {
    return opened.computeIfAbsent(namespace, id -> {
      QuorateClient client = parent.inNamespace(id, cleaner);
      return new Opened(client, new AuthView(client.placement(), System::nanoTime));
    });
  }

  /** Closes clients. Blocks. */
  public void closeIf(IntPredicate namespaces) {
    opened.forEach((id, one) -> {
      if (namespaces.test(id) && opened.remove(id, one)) {
        one.client().close();
      }
    });
  }
}
