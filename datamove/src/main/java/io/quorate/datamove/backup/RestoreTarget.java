package io.quorate.datamove.backup;

import io.quorate.client.CopyClients;
import io.quorate.client.KvClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.namespace.NamespaceKeys;
import java.util.Optional;

/**
 * Decides whether a copy may go where a restore would put it. The users of a copy get their rights
 * in the target, so a mistake would give one tenant the keys of another, or the cluster. Stateless.
 */
final class RestoreTarget {
  private RestoreTarget() {}

  /**
   * Asks the cluster, and checks a restore of one namespace. Blocks.
   *
   * @param whole whether users are restored too, and not only the keys of a prefix
   */
  static void require(KvClient target, BackupSource source, boolean whole) {
    CopyScope scope = CopyScope.of(target);
    if (!scope.namespace().equals(NamespaceKeys.DEFAULT_NAME)) {
      if (!CopyClients.hasNamedItsNamespace(target.base()) && source.hasOtherNamespaces()) {
        throw new BackupException(
            "this is a copy of a whole cluster: give the folder of " + scope.namespace());
      }
      return;
    }
    boolean tenants = target.base().namespaces().list().join().size() > 1;
    Optional<String> tenant =
        source.namespace().filter(name -> !name.equals(NamespaceKeys.DEFAULT_NAME));
    if (!CopyClients.hasNamedItsNamespace(target.base()) && tenant.isPresent()) {
      throw new BackupException("this is a copy of namespace " + tenant.get() + ": add --namespace "
          + tenant.get() + ", or name another namespace to restore it into");
    }
    if (whole && tenants && tenant.isPresent()) {
      throw new BackupException(
          "this is a copy of namespace " + tenant.get()
              + ", whose users would get rights over all namespaces in 'default': restore it into another namespace, or into a new cluster");
    }
    if (scope.all() && whole && source.hasOtherNamespaces()) {
      throw new BackupException(
          "this source is only the namespace default of its copy: restore the whole copy, or name the namespace");
    }
    if (scope.all() && tenants && (whole || source.namespace().isEmpty())) {
      throw hasNamespaces();
    }
  }

  static BackupException hasNamespaces() {
    return new BackupException(
        "the cluster already has namespaces: choose one with --namespace, such as 'default', or restore into a new cluster");
  }

  /**
   * Checks that a copy is an earlier state of the namespace that it replaces.
   *
   * @param keyspace the id that the manifests of the namespace's backups have
   * @param restored the source from which the namespace was restored
   */
  static void requireSameNamespace(
      BackupSource source, String name, String keyspace, Optional<RestoredSource> restored) {
    String origin = source.manifest().clusterId();
    // A snapshot names the cluster without its namespace, and so never matches a keyspace.
    boolean same = origin.equals(keyspace)
        || source
            .namespace()
            .map(name::equals)
            .orElseGet(() -> !(source instanceof SnapshotSource)
                && restored.filter(earlier -> earlier.cluster().equals(origin)).isPresent());
    if (!same) {
      throw new BackupException(source
              .namespace()
              .map(other -> "this is a copy of namespace " + other)
              .orElse("this copy does not record its namespace")
          + ", and --replace would drop " + name
          + ": restore it under a new name and check it. Then drop " + name
          + ", and rename the new namespace");
    }
  }
}
