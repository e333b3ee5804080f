package io.quorate.cli.disaster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.ChildJvm;
import io.quorate.cli.Quorate;
import io.quorate.cli.exit.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.Restore;
import io.quorate.datamove.archive.ArchivePoint;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.S3Server;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.testing.Seeds;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A site fails, an old standby takes over, and the old site returns, all by the real commands with
 * no optional argument. Tenants and users come and go meanwhile. Odd seeds archive to a disk, and
 * even ones to S3. Frozen processes return at a random step.
 */
@StartsProcesses
class DisasterIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern RESTORED = Pattern.compile("restoring revision (\\d+)");
  private static final Pattern RESULT =
      Pattern.compile("(?m)^(\\S+): restored .* of revision (\\d+)$");
  private static final String WAY_ON =
      "(?s).*(--to-revision|--resume|another copy|empty directory|out of the archive).*";

  /** Compacts all but the last second. */
  private static final HistoryLimits SHORT =
      new HistoryLimits(new Retention(Retention.Mode.PERIODIC, 1_000), 50, 100, 50);

  private static final HistoryLimits LONG =
      HistoryLimits.of(new Retention(Retention.Mode.PERIODIC, 3_600_000));

  private record Ended(int exitCode, String text) {
    long revision() {
      Matcher line = RESTORED.matcher(text);
      assertThat(line.find()).as(text).isTrue();
      return Long.parseLong(line.group(1));
    }

    /** Returns the revision that was restored in a namespace. */
    long revisionOf(String namespace) {
      return RESULT
          .matcher(text)
          .results()
          .filter(line -> line.group(1).equals(namespace))
          .mapToLong(line -> Long.parseLong(line.group(2)))
          .findFirst()
          .orElseThrow(() -> new AssertionError(namespace + " was not restored: " + text));
    }

    Ended ok() {
      assertThat(exitCode).as(text).isEqualTo(ExitCode.OK);
      return this;
    }

    void assertNamesAWayOn() {
      assertThat(exitCode).as(text).isNotIn(ExitCode.OK, ExitCode.FAILED);
      assertThat(text).matches(WAY_ON);
    }
  }

  @TempDir
  Path directory;

  private final List<Process> processes = new ArrayList<>();

  /** The frozen processes, each with the number of steps until it returns. */
  private final Map<Process, Integer> frozen = new LinkedHashMap<>();

  private Random random;
  private Optional<S3Server> s3 = Optional.empty();

  @AfterEach
  void stop() throws Exception {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    if (s3.isPresent()) {
      s3.get().stop();
    }
  }

  @Seeds(2)
  void whatVerifiesIsRestoredExactly(long seed) throws Exception {
    random = new Random(new SplittableRandom(seed).nextLong());
    s3 = seed % 2 == 0 ? Optional.of(new S3Server(directory)) : Optional.empty();
    try (Site old = new Site(random, LONG);
        Site standby = new Site(random, SHORT)) {
      restart(standby);
      if (seed % 3 != 0) {
        old.secure(Site.DEFAULT);
      }
      Process oldArchive = runUntilTheDisaster(old);
      if (random.nextBoolean()) {
        // As release 0.8 did by itself.
        QuorateClient client = standby.in(Site.DEFAULT);
        client.compact(client.snapshot().join().revision()).join();
      }
      failOver(old, standby);

      run(standby, "archive", place("archive")).assertNamesAWayOn();
      Process newArchive = start(standby, "archive", place("archive"), "--take-over-timeline=1");
      standby.changeTenantsAndUsers();
      awaitArchived(standby, 2);
      step(old);
      standby.changeTenantsAndUsers();
      standby.write(20);
      step(old);
      run(old, "archive", place("archive")).assertNamesAWayOn();
      while (!frozen.isEmpty()) {
        step(old);
      }
      assertThat(oldArchive.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      awaitArchived(standby, 2);
      assertThat(newArchive.isAlive()).isTrue();
      newArchive.destroyForcibly().waitFor();
      standby.assertEqualsModel();

      run(standby, "backup", place("backup")).ok();
      standby.assertIsIn(Restore.contents(storage("backup"), ArchivePoint.END));
      corruptEachKind("backup");
      restoreAfterCorruption(standby);
    }
  }

  private static void restart(Site site) {
    site.cluster.stopStore(1);
    site.cluster.stopPd(1);
    site.cluster.startPd(1);
    site.cluster.startStore(1);
    site.cluster.awaitReady(TIMEOUT);
  }

  /** The archive begins before the first tenant, and misses some changes while it is stopped. */
  private Process runUntilTheDisaster(Site site) throws Exception {
    site.write(Site.DEFAULT);
    Process archive = start(site, "archive", place("archive"));
    awaitArchived(site, 1);
    site.create(Site.BUSY);
    site.addUser(Site.BUSY);
    site.changeTenantsAndUsers();
    site.write(20);
    if (random.nextBoolean()) {
      archive.destroyForcibly().waitFor();
      site.changeTenantsAndUsers();
      archive = start(site, "archive", place("archive"));
    }
    awaitArchived(site, 1);
    restoreIntoATestCluster(site);
    site.changeTenantsAndUsers();
    site.write(20);
    awaitArchived(site, 1);
    site.write(random.nextInt(20));
    assertThat(archive.isAlive()).isTrue();
    freeze(archive);
    return archive;
  }

  private void restoreIntoATestCluster(Site production) {
    try (Site test = new Site(random, LONG)) {
      run(test, "restore", place("archive")).ok();
      test.inherit(production, namespace -> Long.MAX_VALUE);
      test.assertEqualsModel();
      run(test, "archive", place("archive")).assertNamesAWayOn();
    }
  }

  /** The first restore freezes when it has opened a tenant, which then changes its data. */
  private void failOver(Site old, Site standby) throws Exception {
    long seen = old.in(Site.DEFAULT).snapshot().join().revision();
    step(old);
    Process first = start(standby, "restore", place("archive"));
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread()
        .ignoreExceptions()
        .until(() -> !first.isAlive()
            || RestoredSource.isComplete(
                standby.operator().namespaces().show(Site.BUSY).join().getInfo().getCopy()));
    signal("-STOP", first);
    long revision = new Ended(0, Files.readString(log(first))).revision();
    long ofBusy = new NamespaceCopies(standby.operator()).restoredRevision(Site.BUSY);
    standby.inherit(old, namespace -> ofBusy);
    standby.deleteUser(Site.BUSY);
    standby.write(Site.BUSY);

    Ended resumed = run(
            standby, "restore", place("archive"), "--resume", "--to-revision=" + revision)
        .ok();
    standby.inheritExcept(Site.BUSY, old, resumed::revisionOf);
    frozen.put(first, random.nextInt(3));
    standby.assertEqualsModel();
    assertThat(standby.in(Site.DEFAULT).snapshot().join().revision())
        .isGreaterThan(seen + 1_000_000);
    step(old);
  }

  private void restoreAfterCorruption(Site source) throws IOException {
    List<Path> refused = corruptEachKind("archive");
    run("verify", place("archive")).ok();
    try (Site target = new Site(random, LONG)) {
      Path file = refused.get(random.nextInt(refused.size()));
      byte[] before = flip(file);
      Ended restore = run(target, "restore", place("archive"));
      if (restore.exitCode() != ExitCode.OK) {
        restore.assertNamesAWayOn();
        Files.write(file, before);
        restore = RESTORED.matcher(restore.text()).find()
            ? run(
                target,
                "restore",
                place("archive"),
                "--resume",
                "--to-revision=" + restore.revision())
            : run(target, "restore", place("archive"));
      }
      restore.ok();
      target.inherit(source, namespace -> Long.MAX_VALUE);
      target.assertEqualsModel();
    }
  }

  /**
   * Flips a bit in one file of each kind. A flip that the command {@code verify} accepts stays, so
   * that the restore meets it.
   *
   * @return the files whose flips were refused, and undone
   */
  private List<Path> corruptEachKind(String name) throws IOException {
    Map<String, List<Path>> kinds = new TreeMap<>();
    try (Stream<Path> files = Files.walk(files(name))) {
      files
          .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
          .sorted()
          .forEach(file -> kinds
              .computeIfAbsent(
                  file.getFileName().toString().replaceAll("-[-0-9a-f]+\\.", "."),
                  kind -> new ArrayList<>())
              .add(file));
    }
    List<Path> refused = new ArrayList<>();
    for (List<Path> files : kinds.values()) {
      Path file = files.get(random.nextInt(files.size()));
      byte[] before = flip(file);
      Ended verify = run("verify", place(name));
      if (verify.exitCode() != ExitCode.OK) {
        verify.assertNamesAWayOn();
        Files.write(file, before);
        refused.add(file);
      } else {
        assertThat(name).as("%s is part of a backup", file).isEqualTo("archive");
      }
    }
    return refused;
  }

  private byte[] flip(Path file) throws IOException {
    byte[] before = Files.readAllBytes(file);
    byte[] after = before.clone();
    // The last byte of a manifest is a line break, which may become another blank.
    after[random.nextInt(after.length - 1)] ^= (byte) (1 << random.nextInt(8));
    Files.write(file, after);
    return before;
  }

  private FileStorage storage(String name) {
    return s3.map(server -> server.storage(name))
        .orElseGet(() -> new DirectoryStorage(files(name)));
  }

  /** Waits until a timeline restores all that was done so far. Quiet namespaces get no write. */
  private void awaitArchived(Site site, int timeline) {
    String list = timeline == 1 ? "_archives.json" : "_archives-" + timeline + ".json";
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread()
        .ignoreExceptionsMatching(
            e -> e instanceof BackupException || e instanceof StorageException)
        .untilAsserted(() -> {
          assertThat(files("archive").resolve(list)).exists();
          site.assertIsIn(Restore.contents(storage("archive"), ArchivePoint.END));
        });
  }

  /** The old site takes writes that nothing must restore, and some frozen processes return. */
  private void step(Site old) throws IOException, InterruptedException {
    old.write(6);
    frozen.replaceAll((process, steps) -> steps - 1);
    for (Process process : List.copyOf(frozen.keySet())) {
      if (frozen.get(process) < 0) {
        frozen.remove(process);
        signal("-CONT", process);
      }
    }
  }

  private void freeze(Process process) throws IOException, InterruptedException {
    signal("-STOP", process);
    frozen.put(process, random.nextInt(5));
  }

  private static void signal(String signal, Process process)
      throws IOException, InterruptedException {
    // It fails only for a process that has ended.
    new ProcessBuilder("sh", "-c", "kill " + signal + " " + process.pid())
        .start()
        .waitFor();
  }

  private Path files(String name) {
    return directory.resolve(s3.isPresent() ? "objects/" + S3Server.BUCKET + "/" + name : name);
  }

  private String place(String name) {
    return s3.isPresent() ? "s3://" + S3Server.BUCKET + "/" + name : files(name).toString();
  }

  private List<String> line(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    s3.ifPresent(server -> line.add("--s3-endpoint=" + server.endpoint()));
    return line;
  }

  private static String[] at(Site site, String... arguments) {
    return Stream.concat(Stream.of(arguments), site.options().stream()).toArray(String[]::new);
  }

  private Ended run(Site site, String... arguments) {
    return run(at(site, arguments));
  }

  private Ended run(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int exitCode = Quorate.execute(out, out, line(arguments).toArray(String[]::new));
    return new Ended(exitCode, text.toString());
  }

  private Process start(Site site, String... arguments) throws IOException {
    Process process = new ProcessBuilder(
            ChildJvm.command(S3Server.jvmOptions(directory), line(at(site, arguments))))
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve(processes.size() + ".log").toFile())
        .start();
    processes.add(process);
    return process;
  }

  private Path log(Process process) {
    return directory.resolve(processes.indexOf(process) + ".log");
  }
}
