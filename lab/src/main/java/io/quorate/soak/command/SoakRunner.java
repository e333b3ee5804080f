package io.quorate.soak.command;

import io.quorate.cli.exit.ExitCode;
import io.quorate.soak.load.NamespaceLoad;
import io.quorate.soak.local.LocalClusterHost;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Runs the rounds of any soak test on a local cluster. Blocks the caller's thread.
 *
 * @param file receives a line for each round, so that later runs continue the totals
 */
record SoakRunner(Cluster cluster, Path file, Plan plan, PrintWriter out) {
  /**
   * The processes under test.
   *
   * @param addresses returns those for the SDK
   */
  record Cluster(Runnable start, Supplier<String> addresses, Runnable stop) {
    static Cluster of(LocalClusterHost processes) {
      return new Cluster(processes::start, processes::pdAddresses, processes::stop);
    }
  }

  /**
   * Length of a run, and the load that runs beside the test.
   *
   * @param duration no round begins after this time
   * @param rounds maximum number of rounds
   * @param namespaces number of namespaces with their own load
   * @param timeout timeout of the requests of that load
   */
  record Plan(long firstSeed, Duration duration, int rounds, int namespaces, Duration timeout) {}

  /**
   * Result of a round.
   *
   * @param summary line for the terminal
   * @param json fields for the result file
   */
  record Result(String summary, Map<String, Object> json, List<String> violations) {}

  /**
   * Starts the cluster, and runs rounds until the plan is complete. Stops the cluster unless an
   * invariant is violated.
   *
   * @param test creates the function that runs the round of a seed
   * @return the exit code
   */
  int run(Supplier<LongFunction<Result>> test) {
    cluster.start().run();
    LongFunction<Result> round = test.get();
    SoakResults results = new SoakResults(file);
    long end = System.nanoTime() + plan.duration().toNanos();
    List<String> violations = new ArrayList<>();
    NamespaceLoad tenants =
        new NamespaceLoad(cluster.addresses().get(), plan.namespaces(), plan.timeout());
    try (tenants) {
      int done = 0;
      do {
        long seed = plan.firstSeed() + done++;
        Result result = round.apply(seed);
        results.append(seed, result.json());
        violations.addAll(result.violations());
        out.println(result.summary());
        out.flush();
      } while (violations.isEmpty()
          && tenants.violations().isEmpty()
          && done < plan.rounds()
          && System.nanoTime() - end < 0);
    }
    violations.addAll(tenants.violations());
    if (plan.namespaces() > 0) {
      out.println("namespaces: " + tenants.counts());
      if (!tenants.counts().containsKey("turns")) {
        violations.add("no namespace was used");
      }
    }
    if (!violations.isEmpty()) {
      violations.forEach(out::println);
      out.println("invariant violated; the cluster in " + file.getParent() + " is still running");
      return ExitCode.NO;
    }
    cluster.stop().run();
    out.println("total: " + results.totals());
    return ExitCode.OK;
  }
}
