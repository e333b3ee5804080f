package io.quorate.soak.lease;

import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.lease.Lease;
import io.quorate.model.Bytes;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.ChangeLoop;
import io.quorate.soak.load.Disturbances;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.RegionChangeGenerator;
import io.quorate.soak.round.Findings;
import io.quorate.soak.round.Round;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs rounds of leases with keys in all regions under faults. Each lease is kept alive for a
 * while, and then revoked or left to expire. No key may be deleted before the lease can expire, and
 * all keys must be deleted in time. Blocks the caller's thread. Each concurrent lease uses a thread
 * of its own.
 */
public final class LeaseSoakLoop {
  private static final long SECOND = 1_000_000_000L;
  private static final long POLL_NANOS = 20_000_000;
  private static final int KEYS_MAX = 12;
  private static final List<String> COUNTERS = List.of(
      "leases",
      "keep_alives",
      "revoked",
      "expired",
      "reads",
      "big_leases",
      "expired_undisturbed",
      "latest_ms",
      "latest_undisturbed_ms",
      "faults");

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CHANGE_PAUSE = Duration.ofSeconds(1);

  /**
   * Load and faults of a round.
   *
   * @param leases number of concurrent leases, each with its own thread
   * @param lives number of consecutive leases per thread
   * @param faults faults in this order, distributed over the round
   * @param down duration of each fault
   * @param changes kinds of region changes
   * @param wantedChanges number of region changes in the round
   * @param recovery maximum recovery time of the cluster after a fault
   * @param late tolerance for the deletion of keys after the lease has expired
   */
  public record Pace(
      int leases,
      int lives,
      List<Fault> faults,
      Duration down,
      List<Change> changes,
      int wantedChanges,
      Duration recovery,
      Duration late) {
    public Pace {
      faults = List.copyOf(faults);
      changes = List.copyOf(changes);
    }
  }

  private final Processes processes;
  private final LoadKeys keys;
  private final Map<String, Long> counts = new ConcurrentHashMap<>();

  public LeaseSoakLoop(Processes processes, LoadKeys keys) {
    this.processes = processes;
    this.keys = keys;
  }

  public Findings round(long seed, Pace pace) {
    Findings findings = new Findings();
    COUNTERS.forEach(name -> counts.put(name, 0L));
    ExecutorService threads = Executors.newFixedThreadPool(pace.leases());
    int wanted = pace.changes().isEmpty() ? 0 : pace.wantedChanges();
    ChangeLoop.Quota quota =
        new ChangeLoop.Quota(wanted, pace.changes(), 1, CHANGE_TIMEOUT, CHANGE_PAUSE);
    try (QuorateClient client = QuorateClient.connect(processes.pdAddresses());
        Round round = new Round(
            processes, seed, quota, RegionChangeGenerator.of(keys), CHANGE_TIMEOUT, findings)) {
      List<Future<List<String>>> running = new ArrayList<>();
      for (int i = 0; i < pace.leases(); i++) {
        Random own = new Random(seed * 131 + i);
        running.add(threads.submit(() -> {
          List<String> broken = new ArrayList<>();
          for (int life = 0; life < pace.lives(); life++) {
            new Life(client, own, pace, round.disturbances(), broken).run();
          }
          return broken;
        }));
      }
      Recovery recovery = new Recovery(processes, client, keys);
      for (Fault fault : pace.faults()) {
        Waits.pause(pace.down().multipliedBy(2));
        round.inject(
            fault,
            pace.down(),
            struck -> recovery.await(pace.recovery(), fault + " of " + struck, findings));
        count("faults");
      }
      if (!pace.faults().isEmpty()) {
        round.disturb(host -> {
          BigLease lease = new BigLease(client, host, keys, pace.recovery(), new Random(seed));
          findings.violations().addAll(lease.run());
          count("big_leases");
          recovery.await(pace.recovery(), "the failure of a lease owner region", findings);
        });
      }
      running.forEach(each -> findings.violations().addAll(outcome(each)));
    } finally {
      threads.shutdownNow();
    }
    findings.counts().putAll(counts);
    return findings;
  }

  private static List<String> outcome(Future<List<String>> of) {
    try {
      return of.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (ExecutionException e) {
      return List.of("a lease's client failed: " + e.getCause());
    }
  }

  private void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  /** Tests one lease from its grant until its keys are deleted. */
  private final class Life {
    private final QuorateClient client;
    private final Random random;
    private final Pace pace;
    private final Disturbances disturbances;
    private final List<String> broken;
    private final List<Bytes> put = new ArrayList<>();
    private long lease;
    private long ttl;
    /**
     * Time until which the lease must exist, calculated from the sending time of the last
     * successful request; and the time of its response.
     */
    private long countedOn;

    private long respondedAt;

    Life(
        QuorateClient client,
        Random random,
        Pace pace,
        Disturbances disturbances,
        List<String> broken) {
      this.client = client;
      this.random = random;
      this.pace = pace;
      this.disturbances = disturbances;
      this.broken = broken;
    }

    void run() {
      try {
        grant();
      } catch (QuorateException | CompletionException e) {
        // No lease was granted for certain: continue with the next one.
        return;
      }
      int rounds = random.nextInt(8);
      for (int i = 0; i < rounds && isCountedOn(); i++) {
        addKey();
        LockSupport.parkNanos(random.nextLong(ttl * SECOND / 3));
        keepAlive();
        checkEarlyExpiry();
      }
      if (random.nextInt(4) == 0) {
        revoke();
      } else {
        expire();
      }
    }

    private boolean isCountedOn() {
      return countedOn - System.nanoTime() > 0;
    }

    private void onResponse(long sent, long seconds) {
      respondedAt = System.nanoTime();
      countedOn = Math.max(countedOn, sent + seconds * SECOND);
    }

    private void grant() {
      long sent = System.nanoTime();
      long wanted = 2L + random.nextInt(5);
      Lease created = (random.nextBoolean()
              ? client.leases().grant(wanted)
              : client.leases().grant(wanted, LeaseIds.among(keys, random)))
          .join();
      lease = created.id();
      ttl = created.ttlSeconds();
      countedOn = sent;
      onResponse(sent, ttl);
      count("leases");
      for (int i = 1 + random.nextInt(KEYS_MAX); i > 0; i--) {
        addKey();
      }
    }

    private void addKey() {
      Bytes key = keys.bytes(random.nextInt(keys.count()))
          .concat(Bytes.utf8("/" + Long.toHexString(lease) + "/" + put.size()));
      try {
        client.blocking().put(key, Bytes.utf8("v"), PutOptions.DEFAULT.withLease(lease));
        put.add(key);
      } catch (QuorateException e) {
        // It is unknown whether the key exists, so it is not checked.
        LockSupport.parkNanos(POLL_NANOS);
      }
    }

    private void keepAlive() {
      long sent = System.nanoTime();
      try {
        long seconds = client.leases().keepAliveOnce(lease).join();
        if (seconds > 0) {
          onResponse(sent, seconds);
          count("keep_alives");
        } else if (isCountedOn()) {
          violated("was reported as deleted " + (countedOn - System.nanoTime()) / 1_000_000
              + " ms before its expiry");
        }
      } catch (CompletionException e) {
        // There was no response: the previous expiry time remains valid.
        LockSupport.parkNanos(POLL_NANOS);
      }
    }

    /** Returns the number of existing keys of the lease, or -1 if they could not be read. */
    private long alive() {
      long there = 0;
      for (Bytes key : put) {
        try {
          there += client.blocking().get(key).isPresent() ? 1 : 0;
          count("reads");
        } catch (QuorateException e) {
          return -1;
        }
      }
      return there;
    }

    private void checkEarlyExpiry() {
      long there = alive();
      // Compare with the clock after the reads: if the lease must still exist now, it also had to
      // exist during the reads.
      if (there >= 0 && there < put.size() && isCountedOn()) {
        violated("has " + there + " of " + put.size() + " keys "
            + (countedOn - System.nanoTime()) / 1_000_000 + " ms before its expiry");
      }
    }

    private void revoke() {
      // The revocation may take effect even if its response is lost.
      countedOn = System.nanoTime();
      try {
        client.leases().revoke(lease).join();
      } catch (CompletionException e) {
        expire();
        return;
      }
      count("revoked");
      long there = alive();
      if (there > 0) {
        violated("has " + there + " keys after its revocation was acknowledged");
      }
    }

    /**
     * Returns whether all keys must be deleted at the given time. After a disturbance, the lease
     * owner region may have a new leader. That leader grants the full TTL again, after the time of
     * an election. During a disturbance the result is always false.
     */
    private boolean isLate(long now) {
      OptionalLong calm = disturbances.calmSince(respondedAt);
      if (calm.isEmpty()) {
        return false;
      }
      long times = calm.getAsLong() == respondedAt ? 1 : 2;
      return now - (calm.getAsLong() + times * ttl * SECOND + pace.late().toNanos()) > 0;
    }

    /** Waits until all keys are deleted, and checks the time of the deletion. */
    private void expire() {
      while (true) {
        checkEarlyExpiry();
        long requestedAt = System.nanoTime();
        long there = alive();
        if (there == 0) {
          gone(requestedAt);
          return;
        }
        if (there > 0 && isLate(requestedAt)) {
          violated("has " + there + " keys " + (requestedAt - respondedAt) / 1_000_000
              + " ms after its last keep-alive, with a TTL of " + ttl + " s and "
              + disturbances.since(respondedAt) + " disturbances");
          return;
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }

    private void gone(long requestedAt) {
      long late = Math.max(0, requestedAt - (respondedAt + ttl * SECOND)) / 1_000_000;
      counts.merge("latest_ms", late, Math::max);
      count("expired");
      if (disturbances.since(respondedAt) == 0) {
        counts.merge("latest_undisturbed_ms", late, Math::max);
        count("expired_undisturbed");
      }
    }

    private void violated(String what) {
      broken.add("LeaseInTime: lease " + Long.toHexString(lease) + " " + what);
    }
  }
}
