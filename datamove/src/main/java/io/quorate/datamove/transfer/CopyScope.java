package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.CopyClients;
import io.quorate.client.KvClient;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;

/**
 * What a copy covers that runs with a client. Immutable.
 *
 * @param namespace name of the client's namespace
 * @param all whether the copy covers the other namespaces too: the client has not named its
 *     namespace, is no tenant, and is no view of a prefix
 * @hidden
 */
@Internal
public record CopyScope(String namespace, boolean all) {
  /** Asks PD. Blocks. */
  public static CopyScope of(KvClient client) {
    NamespaceInfo own = client.base().placement().stores().join().getNamespace().getInfo();
    return own.getId() == NamespaceKeys.DEFAULT
        ? new CopyScope(
            NamespaceKeys.DEFAULT_NAME,
            client.prefix().isEmpty() && !CopyClients.hasNamedItsNamespace(client.base()))
        : new CopyScope(own.getName(), false);
  }
}
