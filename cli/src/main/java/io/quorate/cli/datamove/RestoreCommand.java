package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.Restore;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.archive.NamespaceArchives;
import io.quorate.datamove.archive.NamespaceArchives.Archived;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.NamespaceCopies.Copies;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.model.Bytes;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.InboundCopy;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate restore}. */
@Command(
    name = "restore",
    description = {
      "Restores a backup into a new cluster. Keys keep their revisions, versions and leases, users their passwords. New revisions start above them.",
      "Other clients are refused until the restore has finished.",
      "--namespace restores into a namespace, which is created if it is missing. The others keep serving.",
      "--prefix restores some keys into a cluster that is in use. They get new revisions."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private SourceOptions from = new SourceOptions();

  @Mixin
  private TransferOptions transfer = new TransferOptions();

  @Option(names = "--resume", description = "Continue an interrupted restore of the same backup.")
  private boolean resume;

  @Option(
      names = "--discard",
      description = "Remove the keys, leases and users of an unfinished restore, and begin again.")
  private boolean discard;

  @Option(
      names = "--open-incomplete",
      description =
          "Give up an unfinished restore, let clients use the keys that it has written so far, and exit. Needs no DIR.")
  private boolean openIncomplete;

  @Option(
      names = "--to-revision",
      paramLabel = "REV",
      defaultValue = "0",
      description = "Revision of an archive. Default: the last one.")
  private long revision;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      description =
          "The last revision of an archive at this time, for example 2026-03-01T12:30:00Z, by the clock of the archiving host.")
  private @Nullable Instant time;

  @Option(
      names = "--timeline",
      paramLabel = "N",
      description =
          "Restore from an earlier cluster of the archive, including its changes after a successor branched off. Default: the newest.")
  private int timeline;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Restore only keys with this prefix, into a cluster that has none of them.")
  private @Nullable String prefix;

  @Option(
      names = "--into-prefix",
      paramLabel = "KEY",
      description = "Replace the prefix of the restored keys by this one.")
  private @Nullable String intoPrefix;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Start N revisions above the backup's, and count all earlier ones as compacted, so that clients drop what they have cached from the lost cluster. Default: ${DEFAULT-VALUE}.")
  private long bumpRevision;

  @Option(
      names = "--trust-revision",
      description =
          "With --namespace: accept a revision above 2^52. The revisions of all namespaces then continue from it.")
  private boolean trustRevision;

  @Option(
      names = "--without-auth",
      description =
          "Restore no users and roles, and accept a cluster without authentication although the source required it.")
  private boolean withoutAuth;

  @Option(
      names = "--lease-ttl",
      paramLabel = "TIME",
      description =
          "Time to live of the leases in a snapshot of an older version, which does not record it. Default: 10m.")
  private Duration leaseTtl = SnapshotSource.UNKNOWN_LEASE_TTL;

  @Option(
      names = "--replace",
      description =
          "With --namespace: restore into a new namespace, which then replaces the existing one.")
  private boolean replace;

  @Option(
      names = "--all-namespaces",
      description =
          "Restore what 'backup' or 'archive' wrote with --all-namespaces, with the settings of each namespace. Exits with 8 if it has to leave one out.")
  private boolean all;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (openIncomplete) {
      if (resume || discard || replace || all || prefix != null) {
        throw new IllegalArgumentException("--open-incomplete restores nothing: use it alone");
      }
      return openIncomplete(cluster, spec.commandLine().getErr());
    }
    from.require();
    if (discard && (resume || prefix != null)) {
      throw new IllegalArgumentException("--discard cannot be used with --resume or --prefix");
    }
    if (intoPrefix != null && prefix == null) {
      throw new IllegalArgumentException("--into-prefix needs --prefix");
    }
    if (replace && (cluster.namespace().isEmpty() || prefix != null)) {
      throw new IllegalArgumentException(
          "--replace needs --namespace, and cannot be used with --prefix");
    }
    int parallel = transfer.parallel();
    if (all) {
      return restoreAll(parallel);
    }
    try (BackupSource source = from.archive().map(this::openArchive).orElseGet(this::openBackup)) {
      return restore(source, parallel);
    }
  }

  static int openIncomplete(ClientOptions cluster, PrintWriter err) {
    InboundCopy copy = cluster.withClient(client -> IncompleteCopy.open(client, err::println));
    err.println(InboundCopies.describe(copy)
        + " was given up. Keys may be missing, and authentication is unchanged");
    return ExitCode.OK;
  }

  private int restoreAll(int parallel) {
    if (replace || prefix != null || timeline != 0) {
      throw new IllegalArgumentException(
          "--all-namespaces cannot be used with --replace or --prefix, nor with --timeline");
    }
    FileStorage place = from.allNamespaces()
        .orElseThrow(() ->
            new BackupException(from + " is no complete backup or archive of all namespaces"));
    Copies<Restore.Result> each = NamespaceArchives.isArchiveOfAll(place)
        ? restoreArchives(place, parallel)
        : restoreBackups(place, parallel);
    output.print(
        each.copied(),
        out -> each.copied().forEach((name, one) -> out.println(name + ": " + text(one))));
    return LeftOutReport.print(each.leftOut(), spec.commandLine().getErr());
  }

  private Copies<Restore.Result> restoreBackups(FileStorage place, int parallel) {
    requireNoPointInTime();
    return cluster.withOperator(client -> {
      prepare(BackupStore.open(place.folder(NamespaceKeys.DEFAULT_NAME)), client, parallel)
          .check();
      return new NamespaceCopies(client)
          .restoreAll(
              place,
              (target, folder) -> prepare(
                      trusted(BackupStore.open(folder), client), target, parallel)
                  .run());
    });
  }

  private Copies<Restore.Result> restoreArchives(FileStorage place, int parallel) {
    requireValidPointInTime();
    NamespaceArchives archives = new NamespaceArchives(place);
    long wanted = time == null ? revision : archives.revisionAt(time);
    long to = wanted == 0 ? archives.lastRevision() : wanted;
    PrintWriter err = spec.commandLine().getErr();
    NamespaceArchives.AtRevision found = archives.at(to, err::println);
    Map<String, Archived> selected = found.restorable();
    err.println("restoring revision " + to);
    Function<String, BackupSource> open = name ->
        ArchiveSource.at(place.folder(Objects.requireNonNull(selected.get(name)).folder()), to);
    List<NamespaceCopies.Listed> listed =
        selected.values().stream().map(Archived::namespace).toList();
    try (BackupSource ofDefault = open.apply(NamespaceKeys.DEFAULT_NAME)) {
      Copies<Restore.Result> each = cluster.withOperator(client -> {
        prepare(ofDefault, client, parallel).check();
        return new NamespaceCopies(client).restoreAll(listed, (target, name) -> {
          if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
            return prepare(trusted(ofDefault, client), target, parallel).run();
          }
          try (BackupSource source = open.apply(name)) {
            return prepare(trusted(source, client), target, parallel).run();
          }
        });
      });
      each.leftOut().putAll(found.lacking());
      return each;
    }
  }

  /** Raises the revisions as the operator, for whom the limit of a tenant's files does not hold. */
  private BackupSource trusted(BackupSource source, QuorateClient operator) {
    operator
        .placement()
        .history()
        .raiseRevision(source.manifest().revision() + 1 + bumpRevision)
        .join();
    return source;
  }

  private void requireValidPointInTime() {
    if (revision < 0 || (revision > 0 && time != null)) {
      throw new IllegalArgumentException(
          "set --to-revision to a positive revision, or --to-time, but not both");
    }
    if (resume && revision == 0) {
      throw new IllegalArgumentException(
          "--resume needs --to-revision with the revision that the first run printed: the archive may have grown");
    }
  }

  private BackupSource openArchive(FileStorage archive) {
    requireValidPointInTime();
    BackupSource source = ArchiveSource.at(
        archive,
        time == null ? revision : ArchiveSource.revisionAt(archive, time, timeline),
        timeline);
    spec.commandLine()
        .getErr()
        .println("restoring revision " + source.manifest().revision());
    return source;
  }

  private void requireNoPointInTime() {
    if (timeline != 0) {
      throw new IllegalArgumentException("--timeline needs an archive; " + from + " is none");
    }
    if (revision != 0 || time != null) {
      throw new IllegalArgumentException(
          "--to-revision and --to-time need an archive; " + from
              + " is none. If it was written with --all-namespaces, add that option, or give the folder of one namespace");
    }
  }

  private BackupSource openBackup() {
    requireNoPointInTime();
    return from.open(leaseTtl);
  }

  private Restore prepare(BackupSource source, QuorateClient client, int parallel) {
    return Restore.of(source, client)
        .parallel(parallel)
        .bytesPerSecond(transfer.rate())
        .resume(resume)
        .discard(discard)
        .bumpRevision(bumpRevision)
        .withoutAuth(withoutAuth)
        .listener(new TransferReport(
            spec.commandLine().getErr(),
            cluster,
            "the restore is incomplete: continue it with --resume"));
  }

  private int restore(BackupSource source, int parallel) {
    if (prefix != null) {
      Bytes old = cluster.bytes(prefix);
      Bytes into = intoPrefix == null ? old : cluster.bytes(intoPrefix);
      long keys =
          cluster.withClient(client -> prepare(source, client, parallel).runPrefix(old, into));
      long of = source.manifest().revision();
      output.print(
          Map.of("revision", of, "keys", keys),
          out -> out.println("restored " + keys + " keys of revision " + of));
      return ExitCode.OK;
    }

    if (trustRevision) {
      cluster.withOperator(client -> trusted(source, client));
    }
    Function<QuorateClient, Restore.Result> restore =
        client -> prepare(source, client, parallel).run();
    Restore.Result restored = replace && !isReplaced(source)
        ? cluster.withOperator(client -> new NamespaceCopies(client)
            .replace(cluster.namespace(), resume || discard, withoutAuth, restore))
        : cluster.withNewNamespace(restore);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", restored.revision());
    json.put("keys", restored.keys());
    json.put("leases", restored.leases());
    output.print(json, out -> out.println(text(restored)));
    return ExitCode.OK;
  }

  /** Returns whether the run that is resumed has already put its namespace in place. */
  private boolean isReplaced(BackupSource source) {
    return resume
        && cluster.withOperator(client ->
            new NamespaceCopies(client).isReplaced(cluster.namespace(), source.manifest()));
  }

  private static String text(Restore.Result restored) {
    return "restored " + restored.keys() + " keys and " + restored.leases() + " leases of revision "
        + restored.revision();
  }
}
