package io.quorate.store;

import io.quorate.api.Api;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.Spool;
import io.quorate.model.Protocol;
import java.time.Duration;

/**
 * Limits for client requests to a store. A request beyond them fails immediately, with the name of
 * the limit.
 *
 * @param requestBytes maximum size of one request; a larger one is refused as too large. At most 16
 *     MiB and an eighth of {@code memoryBytes} take effect
 * @param messageBytes maximum size of one message, which contains a batch of requests; a larger one
 *     closes the stream
 * @param streamRequests maximum number of requests of one stream without a delivered response;
 *     further ones fail as "busy"
 * @param queuedBytes maximum size of the pending requests of the store; further ones fail as "busy"
 * @param answerBytes size at which a message of responses is sent
 * @param answerBacklogBytes maximum size of the undelivered responses of one stream; beyond it no
 *     requests are read from the stream
 * @param memoryBytes memory for all requests, see {@link RequestMemory}; 0: the default part of the
 *     heap
 * @param memoryWait how long a request may wait for memory before it is refused
 */
@Api
public record StoreLimits(
    int requestBytes,
    int messageBytes,
    int streamRequests,
    long queuedBytes,
    int answerBytes,
    long answerBacklogBytes,
    long memoryBytes,
    Duration memoryWait) {

  public StoreLimits {
    if (requestBytes < 1
        || messageBytes < requestBytes
        || streamRequests < 1
        || queuedBytes < requestBytes
        || answerBytes < 1
        || answerBacklogBytes < 1) {
      throw new IllegalArgumentException(
          "store limits must be positive, and the message limit at least the request limit");
    }
    if (memoryBytes != 0 && memoryBytes < RequestMemory.LEAST_BYTES) {
      throw new IllegalArgumentException("--request-memory must be at least "
          + RequestMemory.LEAST_BYTES + " bytes, not " + memoryBytes);
    }
  }

  /** Uses the default memory. */
  public StoreLimits(
      int requestBytes,
      int messageBytes,
      int streamRequests,
      long queuedBytes,
      int responseBytes,
      long responseBacklogBytes) {
    this(
        requestBytes,
        messageBytes,
        streamRequests,
        queuedBytes,
        responseBytes,
        responseBacklogBytes,
        0,
        RequestMemory.DEFAULT_MAX_WAIT);
  }

  public static StoreLimits defaults() {
    return new StoreLimits(
        Protocol.MAX_REQUEST_BYTES, 16 << 20, 16_384, 64L << 20, 1 << 20, 16L << 20);
  }

  public StoreLimits withRequestBytes(int bytes) {
    return new StoreLimits(
        bytes,
        Math.max(messageBytes, 2 * bytes),
        streamRequests,
        Math.max(queuedBytes, bytes),
        answerBytes,
        answerBacklogBytes,
        memoryBytes,
        memoryWait);
  }

  public StoreLimits withStreamRequests(int requests) {
    return new StoreLimits(
        requestBytes,
        messageBytes,
        requests,
        queuedBytes,
        answerBytes,
        answerBacklogBytes,
        memoryBytes,
        memoryWait);
  }

  public StoreLimits withQueuedBytes(long bytes) {
    return new StoreLimits(
        requestBytes,
        messageBytes,
        streamRequests,
        bytes,
        answerBytes,
        answerBacklogBytes,
        memoryBytes,
        memoryWait);
  }

  public StoreLimits withMemory(long bytes, Duration wait) {
    return new StoreLimits(
        requestBytes,
        messageBytes,
        streamRequests,
        queuedBytes,
        answerBytes,
        answerBacklogBytes,
        bytes,
        wait);
  }

  /** Returns the part of {@link #requestBytes} that a store with this memory can accept. */
  int effectiveRequestBytes(RequestMemory memory) {
    return Math.min(requestBytes, memory.maxRequestBytes());
  }

  /** Creates the memory pools for these limits. Called once per process. */
  public RequestMemory memory(Spool spool) {
    return new RequestMemory(
        memoryBytes == 0 ? RequestMemory.defaultBytes() : memoryBytes,
        memoryWait,
        spool,
        queuedBytes);
  }
}
