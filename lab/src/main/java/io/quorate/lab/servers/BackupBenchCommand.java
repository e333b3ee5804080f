package io.quorate.lab.servers;

import static io.quorate.lab.servers.GrowthRun.print;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.generator.Schedule;
import io.quorate.bench.setup.ScratchDirectory;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.model.Bytes;
import io.quorate.soak.fault.LoopDisks;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench backup}: measures a backup beside a client, and its restore. */
@Command(
    name = "backup",
    description = {
      "Loads three servers, takes a backup and a snapshot while a light client runs, restores the backup into three new servers, and compares every key.",
      "The defaults need 45 GB in the temporary directory. Exits with 1 if a key differs or a request has failed."
    },
    mixinStandardHelpOptions = true)
public final class BackupBenchCommand implements Callable<Integer> {
  private static final int MAX_IN_FLIGHT = 1000;
  private static final int LOAD_BYTES_IN_FLIGHT = 1 << 20;
  private static final int LOAD_BATCHES_IN_FLIGHT = 8;
  private static final int LIGHT_RATE = 100;
  private static final Duration QUIET = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long DISK_SPARE_BYTES = 4L << 30;
  private static final List<String> NAMES = IntStream.range(0, ServerProcesses.INITIAL)
      .mapToObj(ServerProcesses::name)
      .toList();

  @Mixin
  private ServerOptions options = new ServerOptions();

  @Option(names = "--keys", paramLabel = "N", description = "Number of keys. Default: 400000.")
  private int count = 400_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "Size of a value. Default: 12000.")
  private int valueBytes = 12_000;

  @Option(
      names = "--etcdctl",
      paramLabel = "FILE",
      description = "Also measure 'snapshot save' of this etcdctl.")
  private @Nullable String etcdctl;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "With --etcdctl: also measure it with three members of this etcd.")
  private @Nullable String etcd;

  @Option(
      names = "--faults",
      paramLabel = "N",
      description =
          "Instead of measuring the restore, kill its command, a store or PD's leader at N moments.")
  private int faults;

  @Option(
      names = "--power-cuts",
      description = "With --faults: also cut the power. Needs root, e2fsprogs and xfsprogs.")
  private boolean powerCuts;

  @Option(names = "--seed", paramLabel = "N", description = "Selects the faults. Default: 1.")
  private long seed = 1;

  @Option(
      names = "--only-backups",
      paramLabel = "N",
      description = "Measure N backups in turn. Restore none, and compare no keys.")
  private int onlyBackups;

  @Override
  public Integer call() throws IOException, InterruptedException {
    // With fewer keys, two puts of one key could be in progress.
    if (count < MAX_IN_FLIGHT || valueBytes < Integer.BYTES || (etcd != null && etcdctl == null)) {
      throw new IllegalArgumentException(
          "give at least 1000 keys and 4 bytes, and --etcd only with --etcdctl");
    }
    if (onlyBackups < 0 || (onlyBackups > 0 && (faults > 0 || etcd != null))) {
      throw new IllegalArgumentException(
          "--only-backups must be positive, and goes with neither --faults nor --etcd");
    }
    try (ScratchDirectory scratch =
        new ScratchDirectory(Files.createTempDirectory("quorate-backup"))) {
      System.out.println("| figure | " + count + " values of " + valueBytes + " B |\n|---|---|");
      Path directory = scratch.path();
      String expected = backUp(directory);
      if (onlyBackups > 0) {
        return 0;
      }
      if (!restore(directory).equals(expected)) {
        throw new IllegalStateException("the restored keys differ from those of the source");
      }
      print("keys compared", "%d", count);
      if (etcd != null) {
        measureEtcd(directory, etcd);
      }
      return 0;
    }
  }

  private double megabytes() {
    return (double) count * valueBytes / 1e6;
  }

  private static QuorateClient connect(ServerProcesses servers) {
    Properties connection = new Properties();
    connection.setProperty(ConnectionOptions.PD, servers.initialAddresses());
    // A stall must show as latency, and not end the run.
    connection.setProperty("quorate.timeout", TIMEOUT.toSeconds() + "s");
    return ConnectionOptions.of(connection).open();
  }

  private ServerProcesses servers(Path directory, int portOffset) throws IOException {
    return new ServerProcesses(Files.createDirectories(directory), options.basePort() + portOffset);
  }

  /** Returns the digest of the source at the revision of its backup. */
  private String backUp(Path directory) throws IOException, InterruptedException {
    try (ScratchDirectory data = new ScratchDirectory(directory.resolve("source"));
        ServerProcesses servers = servers(data.path(), 0)) {
      servers.startInitial(options.program());
      try (QuorateClient client = connect(servers)) {
        CheckedKeys keys = new CheckedKeys(client, count, valueBytes);
        new LoadGenerator(LOAD_BATCHES_IN_FLIGHT).prepare(keys.batches(), keys::create);
        client
            .placement()
            .history()
            .hold("bench", "bench", 0, Duration.ofDays(1))
            .join();
        LoadGenerator light =
            light(number -> number % 2 == 0 ? keys.get(number) : keys.put(count + number / 2));
        Path backup = directory.resolve("backup");
        for (int more = 1; more < onlyBackups; more++) {
          try (ScratchDirectory earlier = new ScratchDirectory(directory.resolve("earlier"))) {
            Path own = Files.createDirectories(earlier.path());
            measureBeside(light, servers, "backup", command(own, servers, "backup"));
          }
        }
        measureBeside(light, servers, "backup", command(directory, servers, "backup"));
        measureSnapshot(light, servers, "snapshot save", data.path());
        light.stop();
        light.requireNoFailure();
        return KeyDigest.of(
            client, BackupStore.open(new DirectoryStorage(backup)).manifest().revision());
      }
    }
  }

  private static LoadGenerator light(LongFunction<CompletableFuture<?>> requests)
      throws InterruptedException {
    LoadGenerator light =
        new LoadGenerator(MAX_IN_FLIGHT).start(Schedule.atRate(LIGHT_RATE), requests);
    Waits.pause(QUIET);
    return light;
  }

  private LoggedProgram command(Path directory, ServerProcesses servers, String verb) {
    return new LoggedProgram(
        List.of(
            options.launcher(),
            verb,
            directory.resolve("backup").toString(),
            "--pd=" + servers.initialAddresses()),
        directory.resolve(verb + ".log"));
  }

  private void measureSnapshot(
      LoadGenerator light, ServerProcesses servers, String what, Path directory)
      throws IOException, InterruptedException {
    if (etcdctl != null) {
      String file = directory.resolve("snapshot.db").toString();
      measureBeside(
          light,
          servers,
          what,
          new LoggedProgram(
              List.of(etcdctl, "--endpoints=" + servers.address(0), "snapshot", "save", file),
              directory.resolve("etcdctl.log")));
    }
  }

  private void measureBeside(
      LoadGenerator light, ServerProcesses servers, String what, LoggedProgram program)
      throws IOException, InterruptedException {
    var _ = light.interval();
    measure(servers, what, program);
    print(what + ": client's p99", "%.0f ms", light.interval().getValueAtPercentile(99) / 1e6);
  }

  private void measure(ServerProcesses servers, String what, LoggedProgram program)
      throws IOException, InterruptedException {
    ProcessCost before = servers.cost();
    long startNanos = System.nanoTime();
    Duration ownTime = program.awaitSuccess(program.start());
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    ProcessCost cost = servers.cost().since(before);
    print(what + ": time; rate of the values", "%.1f s; %.1f MB/s", seconds, megabytes() / seconds);
    print(
        what + ": CPU time per MB of all servers; of the command",
        "%.1f; %.1f ms",
        cost.cpuMillis() / megabytes(),
        ownTime.toMillis() / megabytes());
  }

  /** Returns the digest of the restored cluster. */
  private String restore(Path directory) throws IOException, InterruptedException {
    Path data = directory.resolve("target");
    Optional<LoopDisks> disks = powerCuts ? Optional.of(new LoopDisks(data)) : Optional.empty();
    disks.ifPresent(all -> all.open(NAMES, DISK_SPARE_BYTES + 4L * count * valueBytes));
    try (ServerProcesses servers = servers(data, 10)) {
      servers.startInitial(options.program());
      try (QuorateClient client = connect(servers)) {
        LoggedProgram restore = command(directory, servers, "restore");
        if (faults > 0) {
          new RestoreFaults(servers, options.program(), disks, client, count)
              .run(restore, (long) count * valueBytes, faults, seed);
        } else {
          measure(servers, "restore", restore);
          print("files of a server per restored GB", "%.0f", files(servers) / megabytes() * 1e3);
        }
        return KeyDigest.of(client, 0);
      }
    } finally {
      disks.ifPresent(all -> all.unmount(NAMES));
    }
  }

  private static long files(ServerProcesses servers) throws IOException {
    // A walk would fail at a file that a compaction has just deleted.
    try (Stream<Path> all = Files.list(servers.dataDirectory(0).resolve("store/db"))) {
      return all.filter(file -> file.toString().matches(".*\\.(sst|blob)")).count();
    }
  }

  private void measureEtcd(Path directory, String program)
      throws IOException, InterruptedException {
    Path data = directory.resolve("etcd");
    try (ServerProcesses servers = servers(data, 20)) {
      for (int member = 0; member < ServerProcesses.INITIAL; member++) {
        servers.start(member, List.of(program, "--quota-backend-bytes=" + (8L << 30)));
      }
      IntStream.range(0, ServerProcesses.INITIAL).forEach(servers::awaitHealthy);
      try (EtcdStore etcd = new EtcdStore(List.of(servers.address(0)), TIMEOUT)) {
        new LoadGenerator(Math.min(MAX_IN_FLIGHT, 1 + LOAD_BYTES_IN_FLIGHT / valueBytes))
            .prepare(count, number -> put(etcd, number));
        LoadGenerator light =
            light(number -> number % 2 == 0 ? etcd.get(etcdKey(number)) : put(etcd, number));
        measureSnapshot(light, servers, "snapshot save of etcd", data);
        light.stop();
        light.requireNoFailure();
      }
    }
  }

  private byte[] etcdKey(long number) {
    return Bytes.utf8("key" + number % count).unsafeArray();
  }

  private CompletableFuture<?> put(EtcdStore etcd, long number) {
    byte[] value = new byte[valueBytes];
    new SplittableRandom(number).nextBytes(value);
    return etcd.put(etcdKey(number), value);
  }
}
