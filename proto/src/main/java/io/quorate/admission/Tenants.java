package io.quorate.admission;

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
}
