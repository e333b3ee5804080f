package io.quorate.soak;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.RegionListing;
import io.quorate.model.KeyRange;
import io.quorate.model.PeerRole;
import io.quorate.soak.check.History;
import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Op;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.fault.Tolerance;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.ChangeLoop;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.LoadLoop;
import io.quorate.soak.load.RegionChangeGenerator;
import io.quorate.soak.round.Findings;
import io.quorate.soak.round.Round;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs rounds in which a tolerated set of stores fails during changes of regions, and does not
 * return before every key was written and read. Until then another set may be absent, so that the
 * surviving majority has missed changes. Blocks the caller's thread.
 */
public final class LivenessSoakLoop {
  private static final int WORKERS = 4;
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);

  /** Most changes that complete before an absence, and during it. */
  private static final int CHANGES_MAX = 12;

  /** Time after which a round continues with fewer changes. */
  private static final Duration CHANGES_TIMEOUT = Duration.ofSeconds(20);

  private final Processes processes;
  private final Tolerance tolerance;
  private final LoadKeys keys;
  private final SoakLoop.Pace pace;
  private final AtomicLong nextValue;
  private List<Op> unsettled = List.of();
  private List<Op> before;

  /**
   * Reads the current content of the cluster, and checks that its regions survive a failure.
   *
   * @param firstValue greater than all values of earlier runs
   */
  public LivenessSoakLoop(
      Processes processes,
      Tolerance tolerance,
      LoadKeys keys,
      SoakLoop.Pace pace,
      long firstValue) {
    this.processes = processes;
    this.tolerance = tolerance;
    this.keys = keys;
    this.pace = pace;
    this.nextValue = new AtomicLong(firstValue);
    this.before = readAll();
    try (QuorateClient client = QuorateClient.connect(processes.pdAddresses())) {
      // Servers create their first regions as soon as enough of them run, in whichever zones.
      boolean serversJoin = processes.stores().containsAll(processes.pds())
          && processes.stores().size() > processes.pds().size();
      boolean spread = serversJoin
          ? Waits.untilConfirmed(() -> isSpread(client), pace.recoveryMax().multipliedBy(3))
          : isSpread(client);
      if (!spread) {
        throw new IllegalStateException(
            "the replicas are not spread so that every region survives a failure");
      }
    }
  }

  private boolean isSpread(QuorateClient client) {
    RegionListing listing =
        Waits.retry(() -> client.placement().lookup(KeyRange.ALL, 0).join(), pace.recoveryMax());
    return listing.regions().stream()
        .map(Located::region)
        .allMatch(region -> tolerance.isSurvivedBy(listing.stores().stream()
            .filter(store -> region
                .peerOn(store.id())
                .filter(peer -> peer.role() == PeerRole.VOTER)
                .isPresent())
            .map(store -> processes.storeAt(store.clientAddress()))
            .toList()));
  }

  /** Runs one round. After a violation, the failed stores stay down. */
  public Findings round(long seed) {
    Findings findings = new Findings();
    Random random = new Random(seed);
    List<Op> ops = new ArrayList<>(unsettled);
    ChangeLoop.Quota endless = new ChangeLoop.Quota(
        Integer.MAX_VALUE, List.of(Change.values()), WORKERS, CHANGE_TIMEOUT, Duration.ZERO);
    try (Round round = new Round(
            processes,
            seed,
            endless,
            RegionChangeGenerator.of(keys),
            pace.recoveryMax(),
            findings);
        LoadLoop load = new LoadLoop(
            processes.pdAddresses(), keys, nextValue, pace.threads(), pace.pause(), seed)) {
      List<String> failed = fail(round.changes(), random);
      round.changes().stop();
      ops.addAll(expectService(load, failed, findings));
      ops.addAll(load.stop());
      findings.violations().addAll(load.unexpected());
    }
    if (findings.violations().isEmpty()) {
      processes.startMissing();
      findings
          .violations()
          .addAll(new SumsLoop(processes, pace.recoveryMax()).run().wrong());
    }
    if (findings.violations().isEmpty()) {
      List<Op> last = readAll();
      History history = new History(ops, before, last);
      unsettled = history.unsettled();
      before = last;
      findings.violations().addAll(Invariant.broken(history));
    }
    return findings;
  }

  /** Returns the stores that are down when all others have been started. */
  private List<String> fail(ChangeLoop changes, Random random) {
    awaitChanges(changes, random);
    // No merge completes while a store is absent.
    List<String> absent = random.nextInt(3) == 0 ? List.of() : tolerance.draw(random);
    if (!absent.isEmpty()) {
      processes.kill(absent);
      awaitChanges(changes, random);
    }
    List<String> failed = tolerance.draw(random);
    while (failed.equals(absent)) {
      failed = tolerance.draw(random);
    }
    processes.kill(without(failed, absent));
    processes.start(without(absent, failed));
    return failed;
  }

  private static List<String> without(List<String> all, List<String> some) {
    return all.stream().filter(name -> !some.contains(name)).toList();
  }

  private static void awaitChanges(ChangeLoop changes, Random random) {
    long wanted = changes.counts().getOrDefault("changes", 0L) + 1 + random.nextInt(CHANGES_MAX);
    Waits.until(() -> changes.counts().getOrDefault("changes", 0L) >= wanted, CHANGES_TIMEOUT);
    Waits.pause(Duration.ofMillis(random.nextInt(200)));
  }

  /** Returns the reads of all keys. */
  private List<Op> expectService(LoadLoop load, List<String> failed, Findings findings) {
    long since = System.nanoTime();
    findings.expect(
        () -> load.keysNotWrittenSince(since).isEmpty(),
        pace.recoveryMax(),
        () -> "Liveness: without " + failed + ", the keys " + load.keysNotWrittenSince(since)
            + " were not written");
    try {
      List<Op> reads = readAll();
      findings
          .counts()
          .put("served_after_ms", Duration.ofNanos(System.nanoTime() - since).toMillis());
      return reads;
    } catch (QuorateException e) {
      findings
          .violations()
          .add("Liveness: without " + failed + ", a read of all keys failed: " + e);
      return List.of();
    }
  }

  private List<Op> readAll() {
    return LoadLoop.readAll(
        ClientConfig.of(processes.pdAddresses())
            .withTimeouts(pace.recoveryMax(), Duration.ofMillis(1500)),
        keys);
  }
}
