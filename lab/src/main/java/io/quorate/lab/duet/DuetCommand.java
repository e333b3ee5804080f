package io.quorate.lab.duet;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.controlplane.ControlPlaneOptions;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.load.DataSet;
import io.quorate.bench.load.Pace;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.lab.duet.LoadedCluster.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench duet}: one round of {@code bench/regression}. */
@Command(
    name = "duet",
    hidden = true,
    sortOptions = false,
    description = {
      "Loads two clusters at the same time, and compares their processor time per operation. Run it with bench/regression.",
      "Judges all rounds in --out. Exits with 1 at a loss of 5 %%, and with 5 if the error is too large to tell."
    },
    mixinStandardHelpOptions = true)
public final class DuetCommand implements Callable<Integer> {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Option(
      names = "--old",
      required = true,
      split = ",",
      description = "Client addresses of the old build's stores.")
  private List<String> oldEndpoints = List.of();

  @Option(names = "--old-pd", description = "Address of its placement driver. Default: --old.")
  private @Nullable String oldPlacement;

  @Option(names = "--old-pids", required = true, split = ",", description = "Its process ids.")
  private List<Long> oldPids = List.of();

  @Option(
      names = "--new",
      required = true,
      split = ",",
      description = "Client addresses of the new build's stores.")
  private List<String> newEndpoints = List.of();

  @Option(names = "--new-pd", description = "Address of its placement driver. Default: --new.")
  private @Nullable String newPlacement;

  @Option(names = "--new-pids", required = true, split = ",", description = "Its process ids.")
  private List<Long> newPids = List.of();

  @Option(
      names = "--out",
      required = true,
      description = "File to which a line of JSON is appended for each window.")
  private Path out = Path.of("");

  @Option(
      names = "--loads",
      required = true,
      split = ",",
      description = "Any of put, new-key, get, range, quiet-range, control-plane.")
  private List<String> loads = List.of();

  @Option(
      names = "--warmup",
      required = true,
      description = "Seconds of each load before its first window.")
  private int warmUp;

  @Option(names = "--windows", required = true, description = "Number of windows of each load.")
  private int windows;

  @Option(names = "--seconds", required = true, description = "Length of a window.")
  private int seconds;

  @Option(
      names = "--threads",
      description = "Also print the microseconds per operation of each kind of thread.")
  private boolean threads;

  @Mixin
  private Pace pace = new Pace();

  @Mixin
  private DataSet data = new DataSet();

  @Mixin
  private ControlPlaneOptions controlPlane = new ControlPlaneOptions();

  @Override
  public Integer call() throws Exception {
    pace.check();
    if (windows < 1 || seconds < 1 || warmUp < 0) {
      throw new IllegalArgumentException(
          "--windows and --seconds must be positive, and --warmup must not be negative");
    }
    List<Load> chosen = loads.stream().map(Load::named).toList();
    int round = 1 + recorded().stream().mapToInt(Window::round).max().orElse(0);
    try (LoadedCluster baseline = connect(oldPlacement, oldEndpoints, oldPids);
        LoadedCluster candidate = connect(newPlacement, newEndpoints, newPids)) {
      for (Load load : chosen) {
        for (Window window : measure(load, round, baseline, candidate)) {
          Files.writeString(
              out,
              JSON.writeValueAsString(window) + "\n",
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND);
        }
      }
    }
    List<Comparison> comparisons = Comparison.byLoad(recorded());
    if (threads) {
      comparisons.forEach(load -> load.threads().forEach(System.out::println));
    }
    System.out.println(Comparison.HEADER);
    comparisons.forEach(load -> System.out.println(load.row()));
    return Comparison.verdict(comparisons).exitCode();
  }

  private LoadedCluster connect(@Nullable String placement, List<String> endpoints, List<Long> pids)
      throws IOException {
    return new LoadedCluster(
        placement == null ? String.join(",", endpoints) : placement, endpoints, pids, data);
  }

  private List<Window> measure(
      Load load, int round, LoadedCluster baseline, LoadedCluster candidate) throws Exception {
    // At the same time, so that neither cluster has had longer to compile and compact.
    FutureTask<LoadGenerator.Request> prepared =
        new FutureTask<>(() -> baseline.prepare(load, controlPlane));
    DaemonThreads.unstarted(prepared, "prepare").start();
    LoadGenerator.Request request = candidate.prepare(load, controlPlane);
    LoadGenerator baselineLoop = pace.start(prepared.get());
    LoadGenerator candidateLoop = pace.start(request);
    List<Window> measured = new ArrayList<>();
    long end = System.nanoTime();
    for (int window = 0; window <= windows; window++) {
      long start = end;
      TimeUnit.SECONDS.sleep(window == 0 ? warmUp : seconds);
      end = System.nanoTime();
      measured.add(new Window(
          load.label(),
          round,
          (end - start) / 1e9,
          baseline.takeCost(baselineLoop),
          candidate.takeCost(candidateLoop)));
    }
    baselineLoop.stop();
    candidateLoop.stop();
    baseline.verify(baselineLoop);
    candidate.verify(candidateLoop);
    return measured.subList(1, measured.size());
  }

  private List<Window> recorded() throws IOException {
    List<Window> all = new ArrayList<>();
    for (String line : Files.exists(out) ? Files.readAllLines(out) : List.<String>of()) {
      try {
        all.add(JSON.readValue(line, Window.class));
      } catch (JsonProcessingException e) {
        throw new IllegalArgumentException(
            out + " has other content than a duet's windows: choose another --out", e);
      }
    }
    return all;
  }
}
