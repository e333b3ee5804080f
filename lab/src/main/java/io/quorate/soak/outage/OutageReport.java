package io.quorate.soak.outage;

import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Op;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Result of a run with silent connections and full disks. Immutable.
 *
 * @param counts number of requests and faults, by name
 * @param reads longest time without a successful read of one key by one client
 * @param puts longest time without a successful put of one key by one client. A rejection because
 *     of a full disk counts as a response.
 * @param violations violated guarantees, or an empty list
 */
public record OutageReport(
    long seed, Map<String, Long> counts, Duration reads, Duration puts, List<String> violations) {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
  /**
   * Maximum time until a store detects that its disk has free space again and the other stores
   * learn about it.
   */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(10);

  /**
   * Operations of a normal client, which has its own connections.
   *
   * @param outOfSpace puts that were rejected because of a full disk
   * @param began start of its load, in monotonic nanoseconds
   */
  record Client(List<Op> ops, Collection<Op> outOfSpace, long began, long ended) {}

  public OutageReport {
    counts = Collections.unmodifiableMap(new TreeMap<>(counts));
    violations = List.copyOf(violations);
  }

  /**
   * Checks the times without success and the rejected puts.
   *
   * @param full start and end of each period with a full disk
   * @param others further counters
   * @param found violations found earlier
   */
  static OutageReport of(
      long seed,
      List<Client> clients,
      LoadKeys keys,
      List<long[]> full,
      Map<String, Long> others,
      List<String> found) {
    List<String> violations = new ArrayList<>(found);
    KeySilence reads =
        longest(clients, each -> KeySilence.ofReads(each.ops(), keys, each.began(), each.ended()));
    KeySilence puts = longest(
        clients,
        each -> KeySilence.ofPuts(each.ops(), each.outOfSpace(), keys, each.began(), each.ended()));
    long start = clients.get(0).began();
    violations.addAll(tooLong("read", reads, keys, start));
    violations.addAll(tooLong("put", puts, keys, start));
    clients.stream()
        .flatMap(client -> client.outOfSpace().stream())
        .filter(refused -> full.stream().noneMatch(disk -> explains(disk, refused)))
        .limit(Invariant.REPORTED_MAX)
        .forEach(
            refused -> violations.add("rejected as out of space while every disk had free space: "
                + refused + ", " + seconds(refused.startedAt() - start) + " s after the start"));
    Map<String, Long> counts = new TreeMap<>(others);
    for (Client client : clients) {
      client.ops().stream()
          .filter(op -> op.snapshot() == 0)
          .forEach(op -> counts.merge(
              (op.isPut() ? "puts_" : "reads_") + op.outcome().name().toLowerCase(Locale.ROOT),
              1L,
              Long::sum));
      counts.merge("puts_refused_disk_full", (long) client.outOfSpace().size(), Long::sum);
    }
    return new OutageReport(seed, counts, reads.length(), puts.length(), violations);
  }

  private static KeySilence longest(List<Client> clients, Function<Client, KeySilence> of) {
    return clients.stream()
        .map(of)
        .max(Comparator.comparing(KeySilence::length))
        .orElseThrow();
  }

  private static List<String> tooLong(String what, KeySilence silence, LoadKeys keys, long start) {
    return silence.length().compareTo(SILENCE_MAX) <= 0
        ? List.of()
        : List.of(
            "no successful " + what + " of key " + keys.bytes(silence.key()).toUtf8()
                + " for " + seconds(silence.length().toNanos()) + " s, from second "
                + seconds(silence.began() - start) + " on");
  }

  private static boolean explains(long[] disk, Op refused) {
    return refused.ended() >= disk[0] && refused.startedAt() <= disk[1] + RECOVERY_MAX.toNanos();
  }

  private static long seconds(long nanos) {
    return Duration.ofNanos(nanos).toSeconds();
  }

  /** Returns the fields of one JSON line. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", seed);
    json.put("longest_read_silence_ms", reads.toMillis());
    json.put("longest_put_silence_ms", puts.toMillis());
    json.putAll(counts);
    json.put("violations", violations);
    return json;
  }
}
