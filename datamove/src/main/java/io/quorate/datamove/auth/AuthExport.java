package io.quorate.datamove.auth;

import io.quorate.api.Internal;
import io.quorate.auth.AuthImage;
import io.quorate.client.KvClient;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the users and roles that belong in a copy. Stateless.
 *
 * @hidden
 */
@Internal
public final class AuthExport {
  private AuthExport() {}

  /**
   * Users and roles belong to the whole cluster: the copy of a prefix records only whether
   * authentication is enabled.
   */
  public static CompletableFuture<AuthImage> of(KvClient client) {
    return client
        .base()
        .placement()
        .auth()
        .export()
        .thenApply(all -> client.prefix().isEmpty()
            ? all
            : new AuthImage(all.revision(), all.enabled(), new TreeMap<>(), new TreeMap<>(), 0));
  }
}
