package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.StandardOutput;
import io.quorate.cli.text.Units;
import io.quorate.model.Protocol;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.ShowHistoryResponse;
import io.quorate.proto.StoreHistory;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate safepoint …}: shows the retained history and manages GC barriers. */
@Command(name = "safepoint", description = "Shows the retained history, and manages GC barriers.")
public final class SafepointCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  private record Shown(ShowHistoryResponse history, List<StoreStatus> stores) {}

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: show, hold, renew or release");
  }

  @Command(
      name = "show",
      description = {
        "Prints the compacted revision, the GC safe point, the retention and the GC barriers.",
        "Then prints the GC progress of each store. The safe point of a region without new writes does not advance."
      })
  int show(@Mixin ClientOptions cluster, @Mixin Output output) {
    Shown shown = cluster.withPlacement(
        pd -> new Shown(pd.history().show().join(), pd.listStores().join()));
    output.print(json(shown), out -> print(out, shown));
    return ExitCode.OK;
  }

  @Command(
      name = "hold",
      description =
          "Creates a GC barrier that keeps a revision readable, and prints that revision.")
  int hold(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(index = "0", paramLabel = "NAME", description = "Unique name of the GC barrier.")
          String name,
      @Option(
              names = "--rev",
              paramLabel = "R",
              defaultValue = "0",
              description = "Revision to keep. Default: the newest.")
          long revision,
      @Option(
              names = "--owner",
              paramLabel = "TEXT",
              defaultValue = "by hand",
              description =
                  "Owner and purpose, shown to administrators. Default: ${DEFAULT-VALUE}.")
          String owner,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              defaultValue = "1h",
              description =
                  "Time after the last renewal when the barrier expires. Default: ${DEFAULT-VALUE}.")
          Duration ttl) {
    long held = cluster.withPlacement(
        pd -> PlacementChange.await(pd.history().hold(name, owner, revision, ttl)));
    output.print(Map.of("revision", held), out -> out.println("held revision " + held));
    return ExitCode.OK;
  }

  @Command(name = "renew", description = "Renews a GC barrier for its full TTL.")
  int renew(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(index = "0", paramLabel = "NAME", description = "Name of the GC barrier.")
          String name) {
    long held = cluster.withPlacement(pd -> PlacementChange.await(pd.history().renew(name)));
    output.print(Map.of("revision", held), out -> out.println("held revision " + held));
    return ExitCode.OK;
  }

  @Command(name = "release", description = "Releases a GC barrier.")
  int release(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(index = "0", paramLabel = "NAME", description = "Name of the GC barrier.")
          String name) {
    long held = cluster.withPlacement(pd -> PlacementChange.await(pd.history().release(name)));
    output.print(
        Map.of("revision", held),
        out -> out.println(
            held == 0
                ? "no such barrier"
                : held == Protocol.ARCHIVE_HEARTBEAT
                    ? "released the heartbeat"
                    : "released revision " + held));
    return held == 0 ? ExitCode.NO : ExitCode.OK;
  }

  private static Map<String, Object> json(Shown shown) {
    ShowHistoryResponse history = shown.history();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", history.getRevision());
    json.put("compacted", history.getCompacted());
    json.put("gc_safe_point", history.getFloor());
    json.put("retention_mode", history.getRetentionMode());
    json.put("retention", history.getRetention());
    json.put("time_samples", history.getTimeSamples());
    List<Map<String, Object>> barriers = new ArrayList<>();
    for (HeldBarrier barrier : history.getBarriersList()) {
      Map<String, Object> each = new LinkedHashMap<>();
      each.put("name", barrier.getName());
      each.put("owner", barrier.getOwner());
      each.put("revision", barrier.getRevision());
      each.put("age_ms", age(barrier));
      each.put("ttl_ms", barrier.getTtlMs());
      each.put("left_ms", barrier.getLeftMs());
      barriers.add(each);
    }
    json.put("barriers", barriers);
    List<Map<String, Object>> stores = new ArrayList<>();
    for (StoreStatus status : shown.stores()) {
      StoreHistory store = status.getStats().getHistory();
      Map<String, Object> each = new LinkedHashMap<>();
      each.put("store", status.getStore().getStoreId());
      each.put("settled", store.getSettled());
      each.put("behind", store.getBehind());
      each.put("uncleaned", store.getUncleaned());
      each.put("smallest_floor", store.getSmallestFloor());
      each.put("smallest_region", store.getSmallestRegion());
      each.put("removed", store.getRemoved());
      stores.add(each);
    }
    json.put("stores", stores);
    return json;
  }

  /** Returns the age by the wall clocks of two machines. Only for display. */
  private static long age(HeldBarrier barrier) {
    return Math.max(0, System.currentTimeMillis() - barrier.getCreatedMs());
  }

  private static void print(PrintWriter out, Shown shown) {
    ShowHistoryResponse history = shown.history();
    out.println("newest revision     " + history.getRevision());
    out.println("compacted revision  " + history.getCompacted());
    out.println("GC safe point       " + history.getFloor());
    boolean terminal = StandardOutput.isTerminal(out);
    LongFunction<String> time =
        millis -> terminal ? Units.duration(Duration.ofMillis(millis)) : millis / 1_000 + " s";
    String unit = history.getRetentionMode().equals("periodic")
        ? (terminal
            ? time.apply(history.getRetention())
            : Duration.ofMillis(history.getRetention()).toString())
        : Long.toString(history.getRetention());
    out.println("retention           " + history.getRetentionMode() + " " + unit);
    for (HeldBarrier barrier : history.getBarriersList()) {
      String left = time.apply(barrier.getLeftMs());
      out.println(
          barrier.getRevision() == Protocol.ARCHIVE_HEARTBEAT
              ? "heartbeat " + barrier.getName() + " of the " + barrier.getOwner()
                  + (barrier.getLeftMs() == 0
                      ? ", silent"
                      : ", silent in " + left + " unless renewed")
              : "barrier " + barrier.getName() + " at " + barrier.getRevision() + " by "
                  + barrier.getOwner() + ", " + time.apply(age(barrier)) + " old, ends in " + left
                  + " unless renewed");
    }
    Table table = new Table("%-6s %-12s %-10s %-10s %-12s %s")
        .row("store", "settled", "behind", "uncleaned", "removed", "lowest safe point");
    for (StoreStatus status : shown.stores()) {
      StoreHistory store = status.getStats().getHistory();
      table.row(
          status.getStore().getStoreId(),
          store.getSettled(),
          store.getBehind(),
          store.getUncleaned(),
          store.getRemoved(),
          store.getSmallestRegion() == 0
              ? "-"
              : store.getSmallestFloor() + " of region " + store.getSmallestRegion());
    }
    table.print(out);
  }
}
