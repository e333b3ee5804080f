package io.quorate.datamove.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.Internal;
import io.quorate.client.Namespaces;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CheckedJson;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.file.Checksums;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Backs up and restores whole namespaces with the client of an operator. A backup of all has one
 * folder for each, and a list that is written last. Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class NamespaceCopies {
  /** No namespace has this name. */
  private static final String LIST = "_namespaces.json";

  /** Why namespaces are not in the list, by their names. Absent if all are. */
  private static final String LEFT_OUT = "_left-out.json";

  /** Has the checksums of both lists. A backup of release 0.8 or earlier lacks it. */
  private static final String CHECKSUMS = "_checksums.json";

  /** The quota of a namespace from the start of its restore until it has its own settings. */
  private static final long AUTH_QUOTA_OF_RESTORE = Long.MAX_VALUE;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final QuorateClient client;
  private final Namespaces namespaces;

  /** The names of its components are a stored format. */
  record ListChecksums(String namespaces, String leftOut) {
    static ListChecksums of(String namespaces, String leftOut) {
      return new ListChecksums(Checksums.hex(namespaces), Checksums.hex(leftOut));
    }
  }

  /**
   * The lists of a backup of all namespaces.
   *
   * @param namespaces {@code default} is the first
   * @param leftOut reasons by name
   */
  public record Contents(List<Listed> namespaces, Map<String, String> leftOut) {}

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

  /**
   * The outcome of a copy of all namespaces. A failure in {@code default} ends the copy instead.
   *
   * @param copied results by name
   * @param leftOut reasons by name
   */
  public record Copies<T>(Map<String, T> copied, Map<String, String> leftOut) {
    private Copies() {
      this(new LinkedHashMap<>(), new LinkedHashMap<>());
    }

    private void attempt(String name, Supplier<T> copy) {
      try {
        copied.put(name, copy.get());
      } catch (RuntimeException e) {
        // Catch all exceptions: whatever one tenant's data or barriers cause must not end the copy
        // of the others.
        if (name.equals(NamespaceKeys.DEFAULT_NAME) || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        Throwable cause = Futures.cause(e);
        leftOut.put(name, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
      }
    }
  }

  public NamespaceCopies(QuorateClient client) {
    this.client = client;
    this.namespaces = client.namespaces();
  }

  /** Returns whether the place has a complete backup of all namespaces. */
  public static boolean isBackupOfAll(FileStorage place) {
    return place.list().stream().anyMatch(entry -> entry.name().equals(LIST));
  }

  private <T> T in(String name, Function<QuorateClient, T> work) {
    try (QuorateClient own = client.namespace(name)) {
      return work.apply(own);
    }
  }

  /** Runs a backup for each namespace, one after the other. */
  public <T> Copies<T> backUpAll(
      FileStorage target, BiFunction<QuorateClient, FileStorage, T> backup) {
    if (!target.list().isEmpty()) {
      throw new BackupException(target + " is not empty: choose a new place for the backup");
    }
    List<Listed> all = namespaces.list().join().stream()
        .map(status -> Listed.of(status.getInfo()))
        .toList();
    if (all.stream().noneMatch(one -> one.name().equals(NamespaceKeys.DEFAULT_NAME))) {
      throw new BackupException("only root of the namespace default can back up all namespaces");
    }
    Copies<T> results = new Copies<>();
    all.forEach(one -> results.attempt(
        one.name(), () -> in(one.name(), own -> backup.apply(own, target.folder(one.name())))));
    try {
      String leftOut =
          results.leftOut().isEmpty() ? "" : JSON.writeValueAsString(results.leftOut());
      String list = JSON.writeValueAsString(
          all.stream().filter(one -> results.copied().containsKey(one.name())).toList());
      if (!leftOut.isEmpty()) {
        target.put(LEFT_OUT, leftOut.getBytes(StandardCharsets.UTF_8));
      }
      target.put(CHECKSUMS, CheckedJson.encode(ListChecksums.of(list, leftOut)));
      target.put(LIST, list.getBytes(StandardCharsets.UTF_8));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
    target.sync();
    return results;
  }

  /** Runs a restore for each namespace of a backup of all, and restores their settings. */
  public <T> Copies<T> restoreAll(
      FileStorage backup, BiFunction<QuorateClient, FileStorage, T> restore) {
    Contents contents = read(backup);
    Copies<T> results =
        restoreAll(contents.namespaces(), (own, name) -> restore.apply(own, backup.folder(name)));
    contents
        .leftOut()
        .forEach((name, why) -> results.leftOut().put(name, "the backup lacks it: " + why));
    return results;
  }

  /** Same, for any source. The restore receives the name of its namespace. */
  public <T> Copies<T> restoreAll(List<Listed> all, BiFunction<QuorateClient, String, T> restore) {
    Copies<T> results = new Copies<>();
    closeEmptyDefault();
    // `default` is listed first and restored last, since it may enable authentication.
    for (Listed one : all.subList(1, all.size())) {
      results.attempt(one.name(), () -> restore(one, own -> restore.apply(own, one.name())));
    }
    Listed last = all.get(0);
    if (!RestoredSource.isComplete(CopyRun.stateOf(client))) {
      namespaces.set(last.name(), last.settings()).join();
    }
    results.attempt(last.name(), () -> restore.apply(client, last.name()));
    return results;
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
    if (client.placement().oracle().current().join().featureLevel()
        < Protocol.NAMESPACE_ISOLATION) {
      T result = in(name, copy);
      namespaces.set(name, settings).join();
      return result;
    }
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

  /** Reads the lists of a backup of all namespaces, and compares their checksums. */
  public static Contents read(FileStorage backup) {
    try {
      Set<String> files =
          backup.list().stream().map(FileStorage.Entry::name).collect(Collectors.toSet());
      String list = text(backup, LIST);
      String leftOut = files.contains(LEFT_OUT) ? text(backup, LEFT_OUT) : "";
      if (files.contains(CHECKSUMS)
          && !CheckedJson.read(backup, CHECKSUMS, ListChecksums.class)
              .equals(ListChecksums.of(list, leftOut))) {
        throw new IOException("checksum mismatch");
      }
      List<Listed> all = JSON.readValue(list, new TypeReference<List<Listed>>() {});
      if (all == null
          || all.isEmpty()
          || !NamespaceKeys.DEFAULT_NAME.equals(all.get(0).name())) {
        throw new IOException("it does not begin with the namespace default");
      }
      Map<String, String> reasons = leftOut.isEmpty()
          ? Map.of()
          : JSON.readValue(leftOut, new TypeReference<Map<String, String>>() {});
      return new Contents(all, Objects.requireNonNullElse(reasons, Map.of()));
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + LIST + " in " + backup + ": " + e.getMessage()
              + "; use another copy, or restore each folder by itself with --namespace",
          e);
    }
  }

  private static String text(FileStorage backup, String name) throws IOException {
    try (InputStream in = backup.read(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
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
   * Restores into a new namespace, which then replaces an existing one. That one serves until then.
   *
   * @param resume whether to continue with the new namespace of an interrupted run
   * @param withoutAuth whether the new one may lack authentication although the old one has it
   */
  public <T> T replace(
      String name, boolean resume, boolean withoutAuth, Function<QuorateClient, T> restore) {
    if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
      throw new BackupException(
          "the namespace default cannot be replaced: restore into a new cluster");
    }
    boolean closed = in(name, old -> new AuthTarget(old).isEnabled());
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
