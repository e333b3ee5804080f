package io.quorate.lab.multiraft;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench groups}: measures the cost of N Raft groups in one JVM with three hosts, and
 * prints one line per run.
 */
@Command(
    name = "groups",
    description = {
      "Runs N Raft groups of three replicas in this JVM (three hosts, real disks, loopback). Prints threads, memory, idle CPU time, the time to elect all leaders, and synced writes per second.",
      "Run it once per N, because memory and threads are measured for the whole JVM."
    },
    mixinStandardHelpOptions = true)
public final class GroupCostCommand implements Callable<Integer> {
  @Option(
      names = "--groups",
      defaultValue = "10",
      description = "Number of groups (default ${DEFAULT-VALUE}).")
  int groups;

  @Option(
      names = "--election-ms",
      defaultValue = "1000",
      description = "Election timeout in milliseconds (default ${DEFAULT-VALUE}).")
  long electionMillis;

  @Option(
      names = "--idle",
      defaultValue = "10",
      description = "Seconds to measure the idle groups (default ${DEFAULT-VALUE}).")
  long idleSeconds;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description =
          "Seconds to measure writes, after a warm-up of the same length. 0: no writes (default ${DEFAULT-VALUE}).")
  long seconds;

  @Option(
      names = "--in-flight",
      defaultValue = "1000",
      description = "Number of concurrent proposals over all groups (default ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(
      names = "--dir",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Directory of the three databases, which are deleted at the end (default ${DEFAULT-VALUE}).")
  Path folder = Path.of("");

  @Override
  public Integer call() throws Exception {
    GroupCost.Plan plan = new GroupCost.Plan(
        Duration.ofMillis(electionMillis),
        Duration.ofSeconds(120),
        Duration.ofSeconds(idleSeconds),
        Duration.ofSeconds(seconds),
        inFlight);
    GroupCost cost = GroupCost.measure(groups, folder, plan);
    System.out.println(new ObjectMapper().writeValueAsString(cost));
    return 0;
  }
}
