package io.quorate.namespace;

import io.quorate.api.Internal;
import io.quorate.auth.Principal;

/**
 * Chooses the unit of fairness. Implementations are thread-safe.
 *
 * @hidden
 */
@Internal
@FunctionalInterface
public interface Tenants {
  /** All clients of a user have one share. Each other client has its own. */
  Tenants BY_USER_OR_CLIENT =
      (caller, client) -> caller.name().isEmpty() ? "client " + client : "user " + caller.name();

  /**
   * Returns the name of the share that a caller's requests count towards.
   *
   * @param client id of an SDK client, or the address of a connection
   */
  String of(Principal caller, String client);

  /**
   * Returns the shares in a namespace. All clients of another one than {@code default} have one
   * share.
   */
  default Tenants in(int namespace) {
    String name = "namespace " + namespace;
    return namespace == NamespaceKeys.DEFAULT ? this : (caller, client) -> name;
  }
}
