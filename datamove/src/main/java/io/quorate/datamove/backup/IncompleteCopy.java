package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.CopyClients;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.backup.BackupException;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.transfer.Compaction;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.datamove.transfer.Retries;
import io.quorate.model.Batcher;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.InboundCopy;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives up an unfinished restore or migration, with or without its keys. Stateless. Blocks.
 *
 * @hidden
 */
@Internal
public final class IncompleteCopy {
  private IncompleteCopy() {}

  /**
   * Opens the namespace of a client with the keys that it has. A process that still copies is
   * refused from then on. If the source of a restore required authentication, the namespace does so
   * too. May be repeated after a failure.
   *
   * @param withoutAuth whether to leave authentication as it is
   * @return the copy that was given up
   */
  public static InboundCopy open(
      QuorateClient target, boolean withoutAuth, Consumer<String> progress) {
    InboundCopy copy = CopyRun.stateOf(target);
    if (!InboundCopies.isClosed(copy)) {
      throw new BackupException("no restore or migration is unfinished here");
    }
    boolean enablesAuth = !withoutAuth && needsAuth(target, copy);
    try (CopyRun run = CopyRun.begin(target, copy, copy.toBuilder(), progress)) {
      QuorateClient client = run.client();
      if (copy.getMigration()) {
        // Without its progress, no migration continues over the keys of the clients.
        client.delete(MigrationKeys.STATE).join();
      }
      if (!copy.getSource().isEmpty() || RestoreLoop.hasKeys(client, KeyRange.ALL)) {
        // Keys have appeared without events, or an interrupted discard has erased them.
        Compaction.upTo(client, client.snapshot().join().revision());
      }
      LeaseGrants.releaseAll(client);
      CopyRun.releaseMigrationBarriers(client);
      if (enablesAuth) {
        new AuthTarget(target).enableWith(run.abandonment());
        progress.accept("authentication is enabled, with the users of the source");
      } else {
        run.giveUp();
      }
    }
    return copy;
  }

  /** A restore adds the users before the keys, so only a rebuild of PD leaves keys without them. */
  private static boolean needsAuth(QuorateClient target, InboundCopy copy) {
    AuthTarget auth = new AuthTarget(target);
    if (copy.getMigration()
        || copy.getWithoutAuth()
        || copy.getSource().isEmpty()
        || auth.isEnabled()) {
      return false;
    }
    if (auth.hasRoot()) {
      return true;
    }
    try (QuorateClient client = CopyClients.ofAnyRun(target)) {
      if (RestoreLoop.hasKeys(client, KeyRange.ALL)) {
        throw new BackupException(
            "the source may require authentication, and its users are missing: restore them with --resume"
                + AuthTarget.OR_WITHOUT_AUTH);
      }
    }
    return false;
  }

  /**
   * Removes the keys and leases of an unfinished restore, if there is one, and all users and roles
   * unless authentication is enabled. The namespace stays closed for the next restore. May be
   * repeated after a failure.
   */
  public static void discard(QuorateClient target, Consumer<String> progress) {
    InboundCopy copy = CopyRun.stateOf(target);
    if (!InboundCopies.isClosed(copy) || copy.getMigration()) {
      return;
    }
    progress.accept("discarding " + InboundCopies.describe(copy));
    Retries retries = new Retries(progress);
    // Until all keys are gone, only their source may be resumed.
    try (BackupBarrier barrier = BackupBarrier.ofRestore(target);
        CopyRun run = CopyRun.begin(
            target, copy, copy.toBuilder().setPhase(InboundCopy.Phase.COPYING), progress)) {
      QuorateClient client = run.client();
      PageReader pages =
          client.pages(KeyRange.ALL, RangeOptions.DEFAULT.withKeysOnly().withBelowCompacted());
      for (Optional<RangeResult> page = retries.join(pages::next);
          page.isPresent();
          page = retries.join(pages::next)) {
        Batcher<KeyValue> requests = KeyBatches.ofRequests(
            kv -> kv,
            batch -> retries.run(() -> CopyClients.erase(client, batch).join()));
        page.get().kvs().forEach(requests::add);
        requests.flush();
      }
      retries.run(
          () -> LeaseGrants.forEach(client.leases().list().join(), client.leases()::revoke));
      if (!copy.getSource().isEmpty()) {
        discardUsers(AuthTarget.of(run), retries, progress);
      }
      // The change index still names the erased versions. The barrier keeps the GC safe point
      // below the versions of the next restore.
      barrier.check();
      retries.run(() -> Compaction.upTo(client, client.snapshot().join().revision()));
      retries.run(run::forgetSource);
    }
    DiskRelief.run(target, progress);
  }

  /** The next restore would leave these users their passwords and roles. */
  private static void discardUsers(AuthTarget target, Retries retries, Consumer<String> progress) {
    if (retries.call(target::isEnabled)) {
      progress.accept(
          "warning: authentication is enabled, so all users remain with their passwords: delete those of the discarded restore");
      return;
    }
    List<String> removed = retries.call(target::removeAll);
    if (!removed.isEmpty()) {
      progress.accept("removed all roles, and the users " + String.join(", ", removed));
    }
  }
}
