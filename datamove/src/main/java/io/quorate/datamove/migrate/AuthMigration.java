package io.quorate.datamove.migrate;

import io.quorate.auth.AuthImage;
import io.quorate.auth.User;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.transfer.CopyRun;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes the new cluster as closed as the source. etcd's API discloses roles but no passwords, so
 * the operator adds the users and enables authentication. Not thread-safe. Blocks.
 */
final class AuthMigration {
  private final EtcdSource source;
  private final AuthTarget target;
  private final Consumer<String> progress;

  AuthMigration(EtcdSource source, QuorateClient client, Consumer<String> progress) {
    this.source = source;
    this.target = new AuthTarget(client);
    this.progress = progress;
  }

  /**
   * Returns what the operator must do before the cut-over; empty if nothing.
   *
   * @throws BackupException if only the source requires a login: clients can read the copied keys
   *     before the cut-over
   */
  Optional<String> todo() {
    return todo(source.auth());
  }

  private Optional<String> todo(AuthImage auth) {
    if (!auth.enabled()) {
      return Optional.empty();
    }
    if (!target.isEnabled()) {
      throw AuthTarget.openTarget();
    }
    List<String> missing = target.missingUsers(auth);
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "etcd requires authentication. Before the cut-over, add these users with 'quorate user add', since etcd does not disclose passwords: "
                + String.join(", ", missing));
  }

  /**
   * Copies the roles and their grants. Throws {@link BackupException} if the new cluster is not
   * ready to be opened.
   */
  AuthImage copy(CopyRun run) {
    AuthImage auth = source.auth();
    todo(auth).ifPresent(text -> {
      throw new BackupException(text + AuthTarget.OR_WITHOUT_AUTH);
    });
    if (auth.enabled() && auth.users().isEmpty()) {
      progress.accept(
          "warning: roles are not copied, since the user of etcd does not have the role root");
    }
    // Without authentication, users need not exist. They would have no password here.
    SortedMap<String, User> users = new TreeMap<>(auth.users());
    target.missingUsers(auth).forEach(name -> {
      progress.accept("user " + name + " is not copied, since etcd does not disclose passwords");
      users.remove(name);
    });
    AuthTarget.of(run).copy(new AuthImage(0, auth.enabled(), users, auth.roles(), 0));
    return auth;
  }

  /** Throws if the users and roles of the source differ from those that were copied. */
  void requireUnchanged(AuthImage copied) {
    if (!source.auth().equals(copied)) {
      throw new BackupException("users or roles of etcd changed during the cut-over: run it again");
    }
  }
}
