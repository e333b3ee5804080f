package io.quorate.lab.servers;

import io.quorate.bench.setup.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench bad-clients}: what a light client notices of a client that is slow, gone or
 * too eager.
 */
@Command(
    name = "bad-clients",
    description =
        "Starts three servers, and runs one bad client of each kind beside a light one that gets, puts, watches and holds a lease of 5 s.",
    mixinStandardHelpOptions = true)
public final class BadClientsCommand implements Callable<Integer> {
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration AFTERWARDS = Duration.ofSeconds(3);

  @Mixin
  private ServerOptions options = new ServerOptions();

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The program of etcd, to compare with.")
  private @Nullable String etcd;

  @Option(
      names = "--kinds",
      split = ",",
      paramLabel = "KIND",
      description = "Of ${COMPLETION-CANDIDATES}. Default: all.")
  private List<BadClient> kinds = List.of(BadClient.values());

  @Override
  public Integer call() throws IOException, InterruptedException {
    System.out.println(
        "| system | bad client | failed requests | lease | longest on other keys | longest on its keys | the bad client got |\n|---|---|---|---|---|---|---|");
    measure("Quorate", options.program(), kinds);
    if (etcd != null) {
      measure(
          "etcd",
          List.of(etcd),
          kinds.stream().filter(kind -> kind != BadClient.SLOW_TRANSACTION).toList());
    }
    return 0;
  }

  /** Fails if a server ends. */
  private void measure(String system, List<String> program, List<BadClient> bad)
      throws IOException, InterruptedException {
    try (ScratchDirectory scratch =
            new ScratchDirectory(Files.createTempDirectory("quorate-bad-clients"));
        ServerProcesses servers = new ServerProcesses(scratch.path(), options.basePort())) {
      servers.startInitial(program);
      List<String> addresses = List.of(servers.initialAddresses().split(",", -1));
      try (LightClient light = new LightClient(addresses.getFirst())) {
        Thread.sleep(WARM_UP);
        var _ = light.finish();
      }
      for (BadClient kind : bad) {
        kind.prepare(addresses);
        try (LightClient light = new LightClient(addresses.getFirst())) {
          String outcome = kind.run(addresses);
          Thread.sleep(AFTERWARDS);
          servers.requireNoFailure();
          LightClient.Result result = light.finish();
          System.out.printf(
              Locale.ROOT,
              "| %s | %s | %d | %s | %.2f s | %.2f s | %s |%n",
              system,
              kind.name().toLowerCase(Locale.ROOT).replace('_', ' '),
              result.failed(),
              result.lostLease() ? "lost" : "kept",
              result.otherNanos() / 1e9,
              result.sameNanos() / 1e9,
              outcome);
        }
      }
    }
  }
}
