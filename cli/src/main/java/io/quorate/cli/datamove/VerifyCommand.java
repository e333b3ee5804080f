package io.quorate.cli.datamove;

import io.quorate.auth.AuthImage;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.NamespaceArchives;
import io.quorate.datamove.backup.BackupCheck;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.storage.FileStorage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate verify}. */
@Command(
    name = "verify",
    description =
        "Reads a whole backup, archive or snapshot, compares all checksums and prints what can be restored.")
public final class VerifyCommand implements Callable<Integer> {
  @Mixin
  private SourceOptions source = new SourceOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    source.require();
    return source
        .allNamespaces()
        .map(this::verifyAll)
        .or(() -> source.archive().map(archive -> verifyArchive(archive, output)))
        .orElseGet(this::verifyBackup);
  }

  /** Verifies the lists of a copy of all namespaces, and the folder of each that exists. */
  private int verifyAll(FileStorage place) {
    Map<String, String> lines = new LinkedHashMap<>();
    boolean complete = true;
    if (NamespaceArchives.isArchiveOfAll(place)) {
      for (Map.Entry<String, FileStorage> one :
          new NamespaceArchives(place).existing().entrySet()) {
        ArchiveCheck.Result result = ArchiveCheck.run(one.getValue());
        lines.put(one.getKey(), String.join("; ", lines(result)));
        complete &= result.complete();
      }
    } else {
      NamespaceCopies.Contents contents = NamespaceCopies.read(place);
      for (NamespaceCopies.Listed one : contents.namespaces()) {
        BackupSource backup = BackupStore.open(place.folder(one.name()));
        BackupCheck.run(backup, source::report);
        lines.put(one.name(), text(backup.manifest()));
      }
      contents.leftOut().forEach((name, why) -> lines.put(name, "left out: " + why));
      complete = contents.leftOut().isEmpty();
    }
    output.print(lines, out -> lines.forEach((name, line) -> out.println(name + ": " + line)));
    return complete ? ExitCode.OK : ExitCode.NO;
  }

  /** Verifies an archive, prints the result and returns the exit code. */
  static int verifyArchive(FileStorage archive, Output output) {
    ArchiveCheck.Result result = ArchiveCheck.run(archive);
    output.print(result, out -> lines(result).forEach(out::println));
    return result.complete() ? ExitCode.OK : ExitCode.NO;
  }

  private static List<String> lines(ArchiveCheck.Result result) {
    List<String> lines = new ArrayList<>();
    result
        .restorable()
        .forEach(range -> lines.add("restorable: revisions " + range.from() + " to " + range.to()));
    lines.add(result.bases() + " base backups, " + result.changes() + " changes");
    if (!result.complete()) {
      lines.add(
          "incomplete: the last changes cannot be restored, since a file or base backup before them is missing; complete the archive, or restore with --to-revision");
    }
    return lines;
  }

  private static String text(Manifest manifest) {
    return "restorable: revision " + manifest.revision() + ", " + manifest.keys() + " keys, "
        + manifest.leases().size() + " leases";
  }

  private int verifyBackup() {
    try (BackupSource backup = source.open(SnapshotSource.UNKNOWN_LEASE_TTL)) {
      BackupCheck.run(backup, source::report);
      Manifest manifest = backup.manifest();
      Optional<AuthImage> auth = backup.auth();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", manifest.revision());
      json.put("keys", manifest.keys());
      json.put("leases", manifest.leases().size());
      auth.ifPresent(image -> {
        json.put("users", image.users().size());
        json.put("roles", image.roles().size());
        json.put("auth_enabled", image.enabled());
      });
      output.print(json, out -> {
        out.println(text(manifest));
        out.println(auth.map(VerifyCommand::text).orElse("users and roles are not recorded"));
      });
      return ExitCode.OK;
    }
  }

  private static String text(AuthImage auth) {
    return auth.users().size() + " users, " + auth.roles().size() + " roles, authentication "
        + (auth.enabled() ? "enabled" : "disabled");
  }
}
