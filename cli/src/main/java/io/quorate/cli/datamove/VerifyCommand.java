package io.quorate.cli.datamove;

import io.quorate.auth.AuthImage;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.ArchivePoint;
import io.quorate.datamove.backup.BackupCheck;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.Recency;
import io.quorate.namespace.NamespaceKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate verify}. */
@Command(
    name = "verify",
    description =
        "Reads a whole backup, archive or snapshot, compares all checksums and prints what can be restored and how recent it is.")
public final class VerifyCommand implements Callable<Integer> {
  @Mixin
  private SourceOptions source = new SourceOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    source.require();
    return source
        .archive()
        .map(archive -> verifyArchive(archive, output))
        .orElseGet(this::verifyBackup);
  }

  /** What is printed for one namespace. */
  private record Report(Map<String, Object> json, List<String> lines, boolean restorable) {
    Report() {
      this(new LinkedHashMap<>(), new ArrayList<>(), true);
    }

    void addTime(long millis) {
      if (millis > 0) {
        json.put("time", Instant.ofEpochMilli(millis).toString());
      }
      lines.add(Recency.text(millis, Instant.now()));
    }
  }

  /** Prints a line for each namespace if there are several, and returns the exit code. */
  private static int print(Map<String, Report> reports, Output output) {
    if (reports.size() == 1) {
      Report only = reports.values().iterator().next();
      output.print(only.json(), out -> only.lines().forEach(out::println));
    } else {
      Map<String, String> lines = new LinkedHashMap<>();
      reports.forEach((name, report) -> lines.put(name, String.join("; ", report.lines())));
      output.print(lines, out -> lines.forEach((name, line) -> out.println(name + ": " + line)));
    }
    return reports.values().stream().allMatch(Report::restorable) ? ExitCode.OK : ExitCode.NO;
  }

  /** Verifies an archive, prints the result and returns the exit code. */
  static int verifyArchive(FileStorage archive, Output output) {
    Map<String, Report> reports = new LinkedHashMap<>();
    ArchiveCheck.each(archive).forEach((name, checked) -> reports.put(name, report(checked)));
    return print(reports, output);
  }

  private static Report report(ArchiveCheck.OfNamespace checked) {
    ArchiveCheck.Result result = checked.result();
    Report report = new Report(new LinkedHashMap<>(), new ArrayList<>(), checked.isRestorable());
    report.json().put("restorable", result.restorable());
    report.json().put("bases", result.bases());
    report.json().put("changes", result.changes());
    report.json().put("complete", result.complete());
    result
        .restorable()
        .forEach(range ->
            report.lines().add("restorable: revisions " + range.from() + " to " + range.to()));
    report.lines().add(result.bases() + " base backups, " + result.changes() + " changes");
    report.addTime(checked.millis());
    if (!result.complete()) {
      report
          .lines()
          .add(
              "incomplete: the last changes cannot be restored, since a file or base backup before them is missing; complete the archive, or restore with --to-revision");
    } else {
      checked.leftOut().ifPresent(why -> report.lines().add("left out: " + why));
    }
    return report;
  }

  private int verifyBackup() {
    CopyContents copy = source.contents(ArchivePoint.END, SnapshotSource.UNKNOWN_LEASE_TTL);
    Map<String, Report> reports = new LinkedHashMap<>();
    Stream.concat(
            Stream.of(NamespaceKeys.DEFAULT_NAME),
            copy.namespaces().stream().map(NamespaceCopies.Listed::name))
        .distinct()
        .forEach(name -> {
          try (BackupSource backup = copy.open(name, 0)) {
            BackupCheck.run(backup, source::report);
            reports.put(name, report(backup));
          }
        });
    copy.leftOut()
        .forEach((name, why) ->
            reports.put(name, new Report(Map.of(), List.of("left out: " + why), false)));
    return print(reports, output);
  }

  private static Report report(BackupSource backup) {
    Manifest manifest = backup.manifest();
    Report report = new Report();
    report.json().put("revision", manifest.revision());
    report.json().put("keys", manifest.keys());
    report.json().put("leases", manifest.leases().size());
    report
        .lines()
        .add("restorable: revision " + manifest.revision() + ", " + manifest.keys() + " keys, "
            + manifest.leases().size() + " leases");
    Optional<AuthImage> auth = backup.auth();
    auth.ifPresent(image -> {
      report.json().put("users", image.users().size());
      report.json().put("roles", image.roles().size());
      report.json().put("auth_enabled", image.enabled());
    });
    report.lines().add(auth.map(VerifyCommand::text).orElse("users and roles are not recorded"));
    report.addTime(manifest.takenMillis());
    return report;
  }

  private static String text(AuthImage auth) {
    return auth.users().size() + " users, " + auth.roles().size() + " roles, authentication "
        + (auth.enabled() ? "enabled" : "disabled");
  }
}
