package io.quorate.bench.load;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import java.util.SplittableRandom;
import picocli.CommandLine.Option;

/** Options for the intensity of a load. Filled in by picocli. */
public final class Pace {
  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "256",
      description = "Maximum number of requests in progress (default ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests per second (default 0: as many as the servers complete).")
  private int rate;

  /** Throws if an option is out of range. */
  public void check() {
    if (clients < 1 || rate < 0) {
      throw new IllegalArgumentException(
          "--clients must be positive, and --rate must not be negative");
    }
  }

  /** Starts the load. The caller must stop it. */
  public LoadGenerator start(LoadGenerator.Request request) {
    LoadGenerator load = new LoadGenerator(clients);
    SplittableRandom random = new SplittableRandom();
    return rate == 0
        ? load.startClients(request)
        : load.start(Schedule.atMost(rate), number -> request.send(random));
  }
}
