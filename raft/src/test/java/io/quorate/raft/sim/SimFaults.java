package io.quorate.raft.sim;

/**
 * Fault rates and delays of a simulated group.
 *
 * @param lostProposals share of accepted proposals that are dropped; the proposer does not learn
 *     their outcome
 * @param unknownOutcomes share of proposals that are committed, now or by a later leader, although
 *     the proposer is told that the outcome is unknown
 * @param failedBarriers share of ReadIndex requests that fail although the replica is the leader
 * @param minDelayNanos minimum delay of a message or an apply step
 * @param maxDelayNanos maximum delay of a message or an apply step
 */
public record SimFaults(
    double lostProposals,
    double unknownOutcomes,
    double failedBarriers,
    long minDelayNanos,
    long maxDelayNanos) {
  /** No faults; messages take 0.1 to 1 ms. */
  public static SimFaults none() {
    return new SimFaults(0, 0, 0, 100_000, 1_000_000);
  }

  /** All kinds of faults; messages take 0.1 to 20 ms. */
  public static SimFaults bad() {
    return new SimFaults(0.05, 0.05, 0.05, 100_000, 20_000_000);
  }
}
