package io.quorate.client.relay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ManagedChannel;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses for each address whether calls go to it directly or through a relay. It sends nothing
 * while all connections work. Owned by a channel factory. Thread-safe, never blocks.
 */
/*
 * A suspect address is probed in rounds: first through relays, then directly. A relay is used only if the address has responded
 * through it and afterwards has not responded directly. So a process that is down, paused or slow changes no path.
 */
public final class PathSelector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PathSelector.class);
  private static final int CANDIDATES_MAX = 64;
  private static final int RELAYS_PER_ROUND = 3;
  private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration DIRECT_TIMEOUT_MIN = Duration.ofSeconds(1);

  /**
   * The direct probe may take this many times as long as the relayed one, so that distance and load
   * do not look like a cut.
   */
  private static final int DIRECT_TIMEOUT_FACTOR = 3;

  /** The search for an address ends when no caller has needed it for this long. */
  private static final Duration UNUSED_MAX = Duration.ofSeconds(20);

  /** Time in which callers open their streams again after a change of the path. */
  private static final Duration RESUME_TIME = Duration.ofSeconds(5);

  private final ScheduledExecutorService loop;
  private final Function<String, Dialer> probes;
  private final Map<String, Search> searches = new ConcurrentHashMap<>();
  private final Set<SwitchingChannel> channels = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private volatile String self = "";

  /** The most recently added is the last. */
  @GuardedBy("itself")
  private final Set<String> candidates = new LinkedHashSet<>();

  /** @param probes returns the dialer of the probes for an address */
  public PathSelector(ScheduledExecutorService loop, Function<String, Dialer> probes) {
    this.loop = loop;
    this.probes = probes;
  }

  /**
   * Opens a channel that follows the path to the address. The address also becomes a candidate for
   * a relay.
   */
  public ManagedChannel open(String address, Dialer dialer) {
    addCandidate(address);
    SwitchingChannel channel = new SwitchingChannel(this, address, dialer);
    channels.add(channel);
    channel.follow();
    return channel;
  }

  /**
   * Adds the address of a process that may serve as a relay. One that cannot is found out by its
   * probe.
   */
  public void addCandidate(String address) {
    synchronized (candidates) {
      candidates.remove(address);
      candidates.add(address);
      if (candidates.size() > CANDIDATES_MAX) {
        candidates.remove(candidates.iterator().next());
      }
    }
  }

  /** Keeps the address of this process from serving as its relay, which would use the same link. */
  public void exclude(String ownAddress) {
    self = ownAddress;
  }

  /**
   * Reports that the address is needed and may not be reachable. Starts to probe it, unless that
   * has begun.
   */
  public void suspect(String address) {
    search(new Search(address, Optional.empty()));
  }

  /**
   * Same, for an address that has led to another process. Only the expected one passes its probes.
   */
  void onMisdirected(String address, Probe.Check expected) {
    search(new Search(address, Optional.of(expected)));
  }

  private void search(Search fresh) {
    Search running = searches.putIfAbsent(fresh.address, fresh);
    if (running == null) {
      later(Duration.ZERO, fresh::round);
    } else {
      running.neededNanos = System.nanoTime();
      if (fresh.expected.isPresent()) {
        running.expected = fresh.expected;
      }
    }
  }

  /**
   * Returns the addresses that respond neither directly nor through a relay, each with the time
   * since it became suspect.
   */
  public Map<String, Duration> unreachable() {
    long now = System.nanoTime();
    return searches.values().stream()
        .filter(search -> search.path.isUnreachable())
        .collect(Collectors.toMap(
            search -> search.address,
            search -> Duration.ofNanos(now - search.beganNanos),
            (one, other) -> other));
  }

  /**
   * Returns whether the address responds now, without a relay. The future never fails.
   *
   * @param owner recognizes the process that has the address now. If the probes expect a process,
   *     they expect this one from now on, since the former one may have been replaced
   */
  public CompletableFuture<Boolean> responds(String address, Probe.Check owner) {
    Search search = searches.get(address);
    if (search == null || search.expected.isEmpty()) {
      return probe(address, Optional.empty(), RELAY_TIMEOUT, Probe::ping);
    }
    search.expected = Optional.of(owner);
    return probe(address, Optional.empty(), RELAY_TIMEOUT, owner);
  }

  private CompletableFuture<Boolean> probe(
      String address, Optional<String> relay, Duration timeout) {
    return probe(address, relay, timeout, expectedAt(address).orElse(Probe::ping));
  }

  private CompletableFuture<Boolean> probe(
      String address, Optional<String> relay, Duration timeout, Probe.Check check) {
    return closed
        ? CompletableFuture.completedFuture(false)
        : Probe.send(probes.apply(address).open(relay), timeout, check);
  }

  /** Same as {@link #suspect}, if a channel to the address is open. */
  public void suspectIfUsed(String address) {
    if (!usersOf(address).isEmpty()) {
      suspect(address);
    }
  }

  /**
   * Returns whether the first probes of the address are still running, or its calls are just
   * resuming on a new path.
   */
  public boolean isRerouting(String address) {
    Search search = searches.get(address);
    return search != null
        && (search.path.equals(Path.DIRECT)
            || (search.path.relay().isPresent()
                && System.nanoTime() - search.switchedNanos < RESUME_TIME.toNanos()));
  }

  /** Returns the number of addresses that are reached through a relay. */
  public long relayed() {
    return searches.values().stream()
        .filter(search -> search.path.relay().isPresent())
        .count();
  }

  Optional<String> relayTo(String address) {
    return pathTo(address).relay();
  }

  private Path pathTo(String address) {
    Search search = searches.get(address);
    return search == null ? Path.DIRECT : search.path;
  }

  private Optional<Probe.Check> expectedAt(String address) {
    return Optional.ofNullable(searches.get(address)).flatMap(search -> search.expected);
  }

  void forget(SwitchingChannel channel) {
    channels.remove(channel);
  }

  void later(Duration delay, Runnable task) {
    try {
      Futures.schedule(
          loop,
          () -> {
            if (!closed) {
              task.run();
            }
          },
          delay.toNanos(),
          TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException loopEnded) {
      closed = true;
    }
  }

  /**
   * Returns some candidates at random, so that the callers of a broken link spread over the relays.
   */
  private List<String> drawRelays(String target) {
    List<String> all;
    synchronized (candidates) {
      all = new ArrayList<>(candidates);
    }
    // A candidate that is only suspect stays: several addresses can become suspect at once.
    // So does one that leads to another process, which may be a server of this cluster.
    all.removeIf(candidate -> candidate.equals(target)
        || candidate.equals(self)
        || (!pathTo(candidate).equals(Path.DIRECT) && expectedAt(candidate).isEmpty()));
    Collections.shuffle(all);
    return all.subList(0, Math.min(all.size(), RELAYS_PER_ROUND));
  }

  /** Stops probing. The channels stay open, on their current paths. */
  @Override
  public void close() {
    closed = true;
  }

  /**
   * The probes of one address, until it responds directly again. Its steps run one after the other.
   */
  private final class Search {
    private final String address;
    private final long beganNanos = System.nanoTime();
    private volatile Path path = Path.DIRECT;
    private volatile long switchedNanos;
    private volatile long neededNanos = System.nanoTime();

    /** Present if the address has led to another process. */
    private volatile Optional<Probe.Check> expected;

    Search(String address, Optional<Probe.Check> expected) {
      this.expected = expected;
      this.address = address;
    }

    void round() {
      long began = System.nanoTime();
      Futures.ignore(firstWorking(path.relay().stream().toList())
          .thenCompose(kept -> kept.isPresent()
              ? CompletableFuture.completedFuture(kept)
              : firstWorking(drawRelays(address)))
          .thenCompose(relay -> {
            long took = relay.isPresent() ? System.nanoTime() - began : 0;
            Duration timeout = Duration.ofNanos(
                Math.max(DIRECT_TIMEOUT_MIN.toNanos(), took * DIRECT_TIMEOUT_FACTOR));
            return probe(address, Optional.empty(), timeout)
                .thenApply(direct -> path.after(relay, direct));
          })
          .exceptionally(failure -> {
            LOG.warn("probe failed: address={}", address, failure);
            return Path.DIRECT;
          })
          .thenAccept(next -> later(Duration.ZERO, () -> endRound(next))));
    }

    private CompletableFuture<Optional<String>> firstWorking(List<String> relays) {
      CompletableFuture<Optional<String>> first = new CompletableFuture<>();
      CompletableFuture<?>[] all = relays.stream()
          .map(Optional::of)
          .map(relay -> probe(address, relay, RELAY_TIMEOUT)
              .thenApply(responded -> responded && first.complete(relay)))
          .toArray(CompletableFuture<?>[]::new);
      Futures.ignore(CompletableFuture.allOf(all).thenRun(() -> first.complete(Optional.empty())));
      return first;
    }

    private void endRound(Path found) {
      List<SwitchingChannel> users = usersOf(address);
      if (found.relay().isPresent() && !users.isEmpty()) {
        neededNanos = System.nanoTime();
      }
      Path before = path;
      if (!found.relay().equals(before.relay())) {
        switchedNanos = System.nanoTime();
      }
      path = System.nanoTime() - neededNanos > UNUSED_MAX.toNanos() ? Path.DIRECT : found;
      if (!path.relay().equals(before.relay())) {
        path.relay()
            .ifPresentOrElse(
                relay -> LOG.warn(
                    "link is broken, calls pass through a relay: address={} relay={}",
                    address,
                    relay),
                () -> LOG.info("calls no longer pass through a relay: address={}", address));
        // Again: a channel that was opened since has read the old path.
        usersOf(address).forEach(SwitchingChannel::follow);
      }
      if (path.equals(Path.DIRECT)) {
        searches.remove(address);
      } else {
        later(path.pause(), this::round);
      }
    }
  }

  private List<SwitchingChannel> usersOf(String address) {
    return channels.stream()
        .filter(channel -> channel.address().equals(address))
        .toList();
  }
}
