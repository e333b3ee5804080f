package io.quorate.soak;

import io.quorate.soak.fault.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Result of one round of load and faults. Immutable.
 *
 * @param seed random seed of the round
 * @param took time from the first to the last request
 * @param acked number of acknowledged puts
 * @param unknown number of puts with unknown outcome
 * @param refused number of puts that were certainly not executed
 * @param reads number of successful gets through the normal client
 * @param snapshotReads number of keys read as part of a range over all regions
 * @param directReads number of gets answered by a store that was asked directly
 * @param directAsks number of revisions received from a placement driver that was asked directly
 * @param heldReads number of gets to which a store responded, successfully or not, only after a
 *     second or more, because it was paused
 * @param failedReads number of gets and ranges that failed or timed out
 * @param changes changes of regions by kind and result, and results of the region map checks, by
 *     name
 * @param strikes injected faults
 * @param violations violated invariants, and failures that no client must see
 */
public record RoundReport(
    long seed,
    Duration took,
    long acked,
    long unknown,
    long refused,
    long reads,
    long snapshotReads,
    long directReads,
    long directAsks,
    long heldReads,
    long failedReads,
    Map<String, Long> changes,
    List<Injection> strikes,
    List<String> violations) {
  /**
   * Fault that was injected and reverted.
   *
   * @param silence longest time without an acknowledged put in any one region, from the fault until
   *     the full recovery
   * @param start time from the end of the fault until all affected processes led or followed a
   *     leader again
   * @param recovery time from then until every region had acknowledged a put that started after the
   *     end of the fault
   */
  public record Injection(
      Fault fault, List<String> struck, Duration silence, Duration start, Duration recovery) {}

  public RoundReport {
    changes = Collections.unmodifiableMap(new TreeMap<>(changes));
    strikes = List.copyOf(strikes);
    violations = List.copyOf(violations);
  }

  public long operations() {
    return acked + unknown + refused + reads + snapshotReads + directReads + directAsks;
  }

  /** Returns the fields of one JSON line. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", seed);
    json.put("took_ms", took.toMillis());
    counts().forEach(json::put);
    List<Map<String, Object>> faults = new ArrayList<>();
    for (Injection injection : strikes) {
      Map<String, Object> fault = new LinkedHashMap<>();
      fault.put("fault", injection.fault().name());
      fault.put("struck", injection.struck());
      fault.put("silence_ms", injection.silence().toMillis());
      fault.put("start_ms", injection.start().toMillis());
      fault.put("recovery_ms", injection.recovery().toMillis());
      faults.add(fault);
    }
    json.put("faults", faults);
    json.put("violations", violations);
    return json;
  }

  /** Returns the counters that can be summed over rounds. */
  public Map<String, Long> counts() {
    Map<String, Long> counts = new LinkedHashMap<>();
    counts.put("operations", operations());
    counts.put("acked", acked);
    counts.put("unknown", unknown);
    counts.put("refused", refused);
    counts.put("reads", reads);
    counts.put("snapshot_reads", snapshotReads);
    counts.put("direct_reads", directReads);
    counts.put("direct_asks", directAsks);
    counts.put("held_reads", heldReads);
    counts.put("failed_reads", failedReads);
    counts.putAll(changes);
    return counts;
  }
}
