package io.quorate.lab.servers;

import io.quorate.client.CopyClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.proto.MembersResponse;
import io.quorate.soak.fault.LoopDisks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Runs a restore through faults, each at a number of restored keys that a seed selects. After each,
 * a client must be refused or find all keys. Blocks.
 *
 * @param program starts a server
 * @param disks those of the servers, if their power may be cut
 * @param keys number of keys in the backup
 */
record RestoreFaults(
    ServerProcesses servers,
    List<String> program,
    Optional<LoopDisks> disks,
    QuorateClient client,
    long keys) {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /** Paces the restore, so that it cannot end between two checks of its progress. */
  private static final int SECONDS_PER_FAULT = 8;

  private enum Fault {
    KILL_COMMAND,
    KILL_STORE,
    KILL_PD_LEADER,
    POWER_CUT_ONE,
    POWER_CUT_ALL
  }

  /** @param bytes size of the backup */
  void run(LoggedProgram restore, long bytes, int faults, long seed)
      throws IOException, InterruptedException {
    Random random = new Random(seed);
    String rate = "--rate=" + Math.max(1, bytes / faults / SECONDS_PER_FAULT);
    List<Fault> round = new ArrayList<>();
    Process command = restore.start(rate);
    try (QuorateClient inspector = CopyClients.ofAnyRun(client)) {
      for (long at : random.longs(faults, 1, keys * 3 / 5).sorted().toArray()) {
        Process running = command;
        servers.await(
            at + " keys are restored", () -> !running.isAlive() || count(inspector) >= at);
        if (!running.isAlive()) {
          var _ = restore.awaitSuccess(running);
          throw new IllegalStateException("the restore has ended before all faults");
        }
        Fault fault = next(round, random);
        GrowthRun.print("fault at " + at + " keys", "%s", fault);
        // A command that has lost all servers at its start gives up. So it is killed with them.
        boolean killed = fault == Fault.KILL_COMMAND || fault == Fault.POWER_CUT_ALL;
        if (killed) {
          running.destroyForcibly().waitFor();
        }
        long before = count(inspector);
        List<Integer> victims = inject(fault, random.nextInt(ServerProcesses.INITIAL - 1));
        if (killed) {
          restart(victims);
          requireNoPartialKeys();
          command = resume(restore, rate, inspector);
        } else {
          servers.await(
              "the restore continues", () -> !running.isAlive() || count(inspector) > before);
          // Otherwise it could end while a server starts.
          signal("-STOP", running);
          restart(victims);
          requireNoPartialKeys();
          signal("-CONT", running);
        }
      }
      var _ = restore.awaitSuccess(command);
    } finally {
      command.destroyForcibly();
    }
  }

  /** Returns when the new command has written a further key. */
  private Process resume(LoggedProgram restore, String rate, QuorateClient inspector)
      throws IOException {
    long before = inspector.count(KeyRange.ALL).join();
    Process command = restore.start(rate, "--resume");
    servers.await("the restore continues", () -> !command.isAlive() || count(inspector) > before);
    return command;
  }

  /** Each kind occurs once before any is repeated. */
  private Fault next(List<Fault> round, Random random) {
    if (round.isEmpty()) {
      round.addAll(List.of(Fault.KILL_COMMAND, Fault.KILL_STORE, Fault.KILL_PD_LEADER));
      disks.ifPresent(any -> round.addAll(List.of(Fault.POWER_CUT_ONE, Fault.POWER_CUT_ALL)));
      Collections.shuffle(round, random);
    }
    return round.remove(0);
  }

  private static long count(QuorateClient inspector) {
    return inspector.count(KeyRange.ALL).exceptionally(unavailable -> 0L).join();
  }

  private static void signal(String signal, Process process)
      throws IOException, InterruptedException {
    // It fails only for a process that has ended, which the next check finds.
    new ProcessBuilder("sh", "-c", "kill " + signal + " " + process.pid())
        .start()
        .waitFor();
  }

  /**
   * Returns the servers that the fault has ended.
   *
   * @param choice selects one of the servers whose PD does not lead
   */
  private List<Integer> inject(Fault fault, int choice) {
    int leader = leader();
    int other = (leader + 1 + choice) % ServerProcesses.INITIAL;
    List<Integer> victims = switch (fault) {
      case KILL_COMMAND -> List.of();
      case KILL_STORE, POWER_CUT_ONE -> List.of(other);
      case KILL_PD_LEADER -> List.of(leader);
      case POWER_CUT_ALL -> IntStream.range(0, ServerProcesses.INITIAL).boxed().toList();
    };
    List<String> names = victims.stream().map(ServerProcesses::name).toList();
    Optional<LoopDisks> cut =
        disks.filter(any -> fault == Fault.POWER_CUT_ONE || fault == Fault.POWER_CUT_ALL);
    cut.ifPresent(all -> all.cutPower(names));
    victims.forEach(servers::kill);
    cut.ifPresent(all -> all.restorePower(names));
    return victims;
  }

  private void restart(List<Integer> victims) throws IOException {
    for (int victim : victims) {
      servers.start(victim, program);
    }
    victims.forEach(servers::awaitReady);
  }

  private int leader() {
    MembersResponse members = client.placement().awaitMembers().join();
    return IntStream.range(0, ServerProcesses.INITIAL)
        .filter(server -> members.getMembersList().stream()
            .anyMatch(member -> member.getMemberId() == members.getLeaderId()
                && (member.getAddress().equals(servers.address(server))
                    || member.getAddress().endsWith(":" + servers.peerPort(server)))))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no server leads PD: " + members));
  }

  private void requireNoPartialKeys() {
    try {
      long found = client
          .range(KeyRange.ALL, RangeOptions.DEFAULT.withCountOnly().withTimeout(PROBE_TIMEOUT))
          .join()
          .count();
      if (found != keys) {
        throw new IllegalStateException("a client found " + found + " of " + keys + " keys");
      }
    } catch (CompletionException e) {
      if (!(Futures.cause(e) instanceof UnavailableException)) {
        throw e;
      }
    }
  }
}
