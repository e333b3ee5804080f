package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.Restore;
import io.quorate.datamove.archive.ArchivePoint;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.Copies;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.model.Bytes;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.InboundCopy;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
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
      "Restores all namespaces of a backup or an archive into a new cluster. Keys keep their revisions, versions and leases, users their passwords. New revisions start above them.",
      "Other clients are refused until the restore has finished. Exits with 8 if it has to leave a namespace out.",
      "--namespace restores one namespace, which is created if it is missing. The others keep serving.",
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
          "Give up an unfinished restore, let clients use the keys that it has written so far, and exit. Enables authentication if the source required it. Needs no DIR.")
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
      description =
          "Start N revisions above the backup's, and count all earlier ones as compacted, so that clients drop what they have cached from the lost cluster. Default: a billion above the last revision that the copy knows.")
  private @Nullable Long bumpRevision;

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
          "Restore every namespace even if QUORATE_NAMESPACE is set, and print a result for each.")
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
      return openIncomplete(cluster, withoutAuth, spec.commandLine().getErr());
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
    if (all && (replace || prefix != null)) {
      throw new IllegalArgumentException(
          "--all-namespaces cannot be used with --replace or --prefix");
    }
    if (prefix != null && bumpRevision != null && bumpRevision != 0) {
      throw new IllegalArgumentException(
          "--bump-revision cannot be used with --prefix, whose keys get new revisions");
    }
    // Wrong options are reported before the source is read.
    var _ = transfer.parallel();
    CopyContents copy = from.contents(
        new ArchivePoint(revision, Optional.ofNullable(time), timeline, resume), leaseTtl);
    String named = all ? "" : cluster.namespace();
    String name = named.isEmpty() ? NamespaceKeys.DEFAULT_NAME : named;
    try (BackupSource source = copy.open(name, begun(copy, name))) {
      copy.announcement().ifPresent(spec.commandLine().getErr()::println);
      String keys = prefix;
      return keys == null ? restore(copy, source, named) : restorePrefix(source, keys);
    }
  }

  static int openIncomplete(ClientOptions cluster, boolean withoutAuth, PrintWriter err) {
    InboundCopy copy =
        cluster.withClient(client -> IncompleteCopy.open(client, withoutAuth, err::println));
    err.println(InboundCopies.describe(copy) + " was given up. Keys may be missing");
    return ExitCode.OK;
  }

  /** Returns the revision with which the resumed run has begun a namespace; 0 if it has not. */
  private long begun(CopyContents copy, String name) {
    if (!resume || prefix != null || !copy.hasTenants() || copy.revision() == 0) {
      return 0;
    }
    return cluster.withOperator(client -> new NamespaceCopies(client)
        .restoredRevision(replace ? name + EachNamespace.STAGING_SUFFIX : name));
  }

  private Restore prepare(BackupSource source, QuorateClient client) {
    Restore restore = Restore.of(source, client)
        .parallel(transfer.parallel())
        .bytesPerSecond(transfer.rate())
        .resume(resume)
        .discard(discard)
        .withoutAuth(withoutAuth)
        .listener(new TransferReport(
            spec.commandLine().getErr(),
            cluster,
            "the restore is incomplete: continue it with --resume"));
    Optional.ofNullable(bumpRevision).ifPresent(restore::bumpRevision);
    return restore;
  }

  private int restorePrefix(BackupSource source, String text) {
    Bytes old = cluster.bytes(text);
    Bytes into = intoPrefix == null ? old : cluster.bytes(intoPrefix);
    long keys = cluster.withClient(client -> prepare(source, client).runPrefix(old, into));
    long of = source.manifest().revision();
    output.print(
        Map.of("revision", of, "keys", keys),
        out -> out.println("restored " + keys + " keys of revision " + of));
    return ExitCode.OK;
  }

  /** @param named the namespace that the operator has chosen; empty if none */
  private int restore(CopyContents copy, BackupSource source, String named) {
    String name = named.isEmpty() && from.namesDefault() ? NamespaceKeys.DEFAULT_NAME : named;
    Function<QuorateClient, Copies<Restore.Result>> restore =
        client -> prepare(source, client).runEach(copy, source);
    Copies<Restore.Result> each = cluster.withOperator(operator -> {
      if (trustRevision) {
        prepare(source, operator).trustRevision(source);
      }
      NamespaceCopies copies = new NamespaceCopies(operator);
      if (name.isEmpty()) {
        return restore.apply(operator);
      }
      // The run that is resumed may have put its namespace in place already.
      return replace && !(resume && copies.isReplaced(name, source.manifest()))
          ? copies.replace(name, source, resume || discard, withoutAuth, restore)
          : copies.fill(name, restore);
    });
    if (all || each.copied().size() + each.leftOut().size() > 1) {
      output.print(
          each.copied(),
          out -> each.copied().forEach((own, one) -> out.println(own + ": " + text(one))));
    } else {
      output.print(each.first(), out -> out.println(text(each.first())));
    }
    return LeftOutReport.print(each.leftOut(), spec.commandLine().getErr());
  }

  private static String text(Restore.Result restored) {
    return "restored " + restored.keys() + " keys and " + restored.leases() + " leases of revision "
        + restored.revision();
  }
}
