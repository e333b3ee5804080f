package io.quorate.region.serve.call;

import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import java.time.Duration;

/**
 * Limits for the queues and batches of one region.
 *
 * @param maxQueuedWrites maximum number of writes that wait to be proposed; more are rejected with
 *     ServerBusy
 * @param maxQueuedWriteBytes maximum total size of these writes
 * @param maxWaitingReads maximum number of reads that wait to be executed
 * @param maxBatchCommands maximum number of commands in one log entry
 * @param maxBatchBytes maximum size of the requests in one log entry; a larger request has an entry
 *     of its own
 * @param groupCommitDelay maximum delay of queued writes so that they share an entry with later
 *     ones; 0 disables it; see {@link io.quorate.region.order.GroupCommitPolicy}
 * @param maxInFlightEntries maximum number of entries whose revisions were requested and whose
 *     outcome is not known yet
 * @param maxReadRounds maximum number of concurrent ReadIndex rounds of each kind, with and without
 *     the oracle
 * @param maxRevisionRetries maximum number of new revisions for one command before it is rejected
 *     with ServerBusy
 * @param maxRequestBytes maximum size of one request
 * @param maxTxnOperations maximum number of operations in one branch of a transaction
 * @param maxPageBytes size at which a page of a range read ends
 * @param defaultTimeout timeout of requests that specify none
 * @param oracleTimeout time after which a request to the oracle counts as failed
 * @param fenceAfter time after which a proposal with an unknown outcome is followed by an empty
 *     entry, whose application settles the outcome
 */
public record RegionHostConfig(
    int maxQueuedWrites,
    long maxQueuedWriteBytes,
    int maxWaitingReads,
    int maxBatchCommands,
    int maxBatchBytes,
    Duration groupCommitDelay,
    int maxInFlightEntries,
    int maxReadRounds,
    int maxRevisionRetries,
    int maxRequestBytes,
    int maxTxnOperations,
    int maxPageBytes,
    Duration defaultTimeout,
    Duration oracleTimeout,
    Duration fenceAfter) {

  public static RegionHostConfig defaults() {
    return new RegionHostConfig(
        4096,
        64L << 20,
        16384,
        256,
        1 << 20,
        Duration.ofMillis(5),
        3,
        2,
        8,
        Protocol.MAX_REQUEST_BYTES,
        Protocol.MAX_TXN_OPERATIONS,
        1 << 20,
        Duration.ofSeconds(10),
        Duration.ofSeconds(3),
        Duration.ofMillis(300));
  }

  public RequestLimits requestLimits() {
    return new RequestLimits(maxRequestBytes, maxTxnOperations);
  }

  public RegionHostConfig withRequestLimits(RequestLimits limits) {
    return new RegionHostConfig(
        maxQueuedWrites,
        maxQueuedWriteBytes,
        maxWaitingReads,
        maxBatchCommands,
        maxBatchBytes,
        groupCommitDelay,
        maxInFlightEntries,
        maxReadRounds,
        maxRevisionRetries,
        limits.bytes(),
        limits.txnOperations(),
        maxPageBytes,
        defaultTimeout,
        oracleTimeout,
        fenceAfter);
  }
}
