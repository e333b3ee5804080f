package io.quorate.datamove.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.api.Internal;
import io.quorate.client.Namespaces;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.NamespaceStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores and clones whole namespaces with the client of an operator. Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class NamespaceCopies {
  /** The quota of a namespace from the start of its restore until it has its own settings. */
  private static final long AUTH_QUOTA_OF_RESTORE = Long.MAX_VALUE;

  private final QuorateClient client;
  private final Namespaces namespaces;

  /** An entry of the list. The names of its components are a stored format. */
  public record Listed(
      String name,
      long quotaBytes,
      int port,
      @Nullable Long retentionMs,
      long rate,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long storageQuotaBytes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long authQuotaBytes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean suspended) {
    public static Listed of(NamespaceInfo info) {
      NamespaceSettings set = info.getSettings();
      return new Listed(
          info.getName(),
          set.getQuotaBytes(),
          set.getPort(),
          set.hasRetentionMs() ? set.getRetentionMs() : null,
          set.getRate(),
          set.getStorageQuotaBytes(),
          set.getAuthQuotaBytes(),
          set.getSuspended());
    }

    NamespaceSettings settings() {
      NamespaceSettings.Builder settings = NamespaceSettings.newBuilder().setQuotaBytes(quotaBytes);
      Optional.ofNullable(retentionMs).ifPresent(settings::setRetentionMs);
      // These need a higher feature level.
      if (storageQuotaBytes > 0) {
        settings.setStorageQuotaBytes(storageQuotaBytes);
      }
      if (authQuotaBytes > 0) {
        settings.setAuthQuotaBytes(authQuotaBytes);
      }
      if (suspended) {
        settings.setSuspended(true);
      }
      return (name.equals(NamespaceKeys.DEFAULT_NAME)
              ? settings
              : settings.setPort(port).setRate(rate))
          .build();
    }
  }

  public NamespaceCopies(QuorateClient client) {
    this.client = client;
    this.namespaces = client.namespaces();
  }

  private <T> T in(String name, Function<QuorateClient, T> work) {
    try (QuorateClient own = client.namespace(name)) {
      return work.apply(own);
    }
  }

  /**
   * Runs a restore for each namespace, and restores their settings.
   *
   * @param all {@code default} is the first
   * @param restore receives the name of its namespace
   */
  public <T> Copies<T> restoreAll(List<Listed> all, BiFunction<QuorateClient, String, T> restore) {
    Copies<T> results = new Copies<>();
    if (all.size() > 1) {
      closeEmptyDefault();
    }
    // `default` is listed first and restored last, since it may enable authentication.
    for (Listed one : all.subList(1, all.size())) {
      results.attempt(one.name(), () -> restore(one, own -> restore.apply(own, one.name())));
    }
    Listed last = all.get(0);
    if (!RestoredSource.isComplete(CopyRun.stateOf(client))
        && !last.equals(
            Listed.of(NamespaceInfo.newBuilder().setName(last.name()).build()))) {
      namespaces.set(last.name(), last.settings()).join();
    }
    return Copies.of(last.name(), in(last.name(), own -> restore.apply(own, last.name())))
        .and(results);
  }

  /**
   * Throws if the cluster has a namespace that a copy lacks. The users of the copy's
   * {@code default} would get rights over it.
   */
  public void requireOnly(CopyContents copy) {
    Set<String> names = copy.namespaces().stream().map(Listed::name).collect(Collectors.toSet());
    if (!RestoredSource.isComplete(CopyRun.stateOf(client))
        && !namespaces.list().join().stream()
            .map(status -> status.getInfo().getName())
            .allMatch(name -> names.contains(name) || copy.leftOut().containsKey(name))) {
      throw RestoreTarget.hasNamespaces();
    }
  }

  /** Its clients must not take it for empty while the others are restored. */
  private void closeEmptyDefault() {
    InboundCopy state = CopyRun.stateOf(client);
    if (!InboundCopies.isClosed(state)
        && !RestoredSource.isComplete(state)
        && !RestoreLoop.hasKeys(client, KeyRange.ALL)) {
      InboundCopy.Builder reserved = InboundCopy.newBuilder().setPhase(InboundCopy.Phase.COPYING);
      CopyRun.begin(client, state, reserved, line -> {}).close();
    }
  }

  private <T> T restore(Listed one, Function<QuorateClient, T> restore) {
    createIfMissing(one.name());
    NamespaceInfo before = namespaces.show(one.name()).join().getInfo();
    if (RestoredSource.isComplete(before.getCopy())
        && before.getSettings().getAuthQuotaBytes() != AUTH_QUOTA_OF_RESTORE) {
      // Unless it is restored once more, it keeps the settings that it has been given since.
      T result = in(one.name(), restore);
      if (!in(one.name(), CopyRun::stateOf).equals(before.getCopy())) {
        namespaces.set(one.name(), one.settings()).join();
      }
      return result;
    }
    return withSettings(one.name(), one.settings(), restore);
  }

  /**
   * Fills a namespace, and then gives it its settings: its port opens only when it has its users.
   * These may be from before its quota, so it has none until then.
   */
  private <T> T withSettings(
      String name, NamespaceSettings settings, Function<QuorateClient, T> copy) {
    long quotaBefore = namespaces.show(name).join().getInfo().getSettings().getAuthQuotaBytes();
    setAuthQuota(name, AUTH_QUOTA_OF_RESTORE);
    T result;
    try {
      result = in(name, copy);
    } catch (RuntimeException e) {
      // If only the last response was lost, the quota tells the next run that settings are due.
      if (!RestoredSource.isComplete(in(name, CopyRun::stateOf))) {
        setAuthQuota(
            name,
            quotaBefore == AUTH_QUOTA_OF_RESTORE ? settings.getAuthQuotaBytes() : quotaBefore);
      }
      throw e;
    }
    namespaces
        .set(
            name,
            settings.toBuilder().setAuthQuotaBytes(settings.getAuthQuotaBytes()).build())
        .join();
    return result;
  }

  private void setAuthQuota(String name, long bytes) {
    namespaces
        .set(name, NamespaceSettings.newBuilder().setAuthQuotaBytes(bytes).build())
        .join();
  }

  private boolean exists(String name) {
    return namespaces.list().join().stream()
        .anyMatch(status -> status.getInfo().getName().equals(name));
  }

  /** Runs a restore or a migration into a namespace, which is created if it does not exist. */
  public <T> T fill(String name, Function<QuorateClient, T> copy) {
    createIfMissing(name);
    return in(name, copy);
  }

  public void createIfMissing(String name) {
    if (!exists(name)) {
      namespaces.create(name).join();
    }
  }

  /**
   * Restores an earlier state of a namespace into a new one, which then replaces it. The old one
   * serves until then.
   *
   * @param resume whether to continue with the new namespace of an interrupted run
   * @param withoutAuth whether the new one may lack authentication although the old one has it
   */
  public <T> T replace(
      String name,
      BackupSource source,
      boolean resume,
      boolean withoutAuth,
      Function<QuorateClient, T> restore) {
    if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
      throw new BackupException(
          "the namespace default cannot be replaced: restore into a new cluster");
    }
    boolean closed = in(name, old -> {
      RestoreTarget.requireSameNamespace(
          source,
          name,
          Long.toHexString(old.placement().keyspaceId().join()),
          RestoredSource.of(CopyRun.stateOf(old)));
      return new AuthTarget(old).isEnabled();
    });
    String staging = name + EachNamespace.STAGING_SUFFIX;
    if (!resume && exists(staging)) {
      throw new BackupException("namespace " + staging
          + " is left from another restore: continue that with --resume, or drop it");
    }
    createIfMissing(staging);
    long authQuota = namespaces.show(name).join().getInfo().getSettings().getAuthQuotaBytes();
    if (authQuota > 0) {
      setAuthQuota(staging, authQuota);
    }
    T result = in(staging, restore);
    if (closed && !withoutAuth && !in(staging, filled -> new AuthTarget(filled).isEnabled())) {
      throw new BackupException(
          "namespace " + name + " requires authentication and the backup does not: enable it in "
              + staging + " first" + AuthTarget.OR_WITHOUT_AUTH);
    }
    namespaces.replace(name, staging).join();
    return result;
  }

  /** Returns the revision with which a restore has begun or finished a namespace; 0 if none has. */
  public long restoredRevision(String name) {
    return namespaces.list().join().stream()
        .map(NamespaceStatus::getInfo)
        .filter(info -> info.getName().equals(name))
        .mapToLong(info -> RestoredSource.revisionOf(info.getCopy()))
        .findFirst()
        .orElse(0);
  }

  /** Returns whether a {@link #replace} from a source has finished, and no other has begun. */
  public boolean isReplaced(String name, Manifest source) {
    InboundCopy copy = in(name, CopyRun::stateOf);
    return RestoredSource.isComplete(copy)
        && copy.getSource().equals(RestoreStart.sourceOf(source))
        && !exists(name + EachNamespace.STAGING_SUFFIX);
  }

  /**
   * Creates a namespace with the keys, revisions, leases, users and settings of another one, except
   * for its port.
   *
   * @param scratch an empty place with room for a backup
   */
  public RestoreLoop.Restored copy(
      String from, String to, FileStorage scratch, int parallel, ProgressListener listener) {
    NamespaceSettings settings = namespaces.show(from).join().getInfo().getSettings();
    namespaces.create(to).join();
    listener.onWriting();
    in(from, source -> new BackupLoop(source, scratch, parallel, 0, listener).run());
    return withSettings(
        to,
        settings.toBuilder().clearPort().build(),
        target -> new RestoreLoop(
                target,
                BackupStore.open(scratch),
                new RestoreOptions(parallel, 0, false, 0, false),
                listener)
            .run());
  }
}
