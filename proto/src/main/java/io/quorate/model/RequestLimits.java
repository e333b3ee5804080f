package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.memory.RequestMemory;
import io.quorate.proto.ReportedLimits;

/**
 * The largest request that a store or a cluster accepts. The limits apply when a request arrives,
 * never to logged commands or stored data.
 *
 * @param bytes {@code --max-request-bytes}
 * @param txnOperations {@code --max-txn-ops}
 * @hidden
 */
@Internal
public record RequestLimits(int bytes, int txnOperations) {
  /** etcd's defaults, and the limits of builds that report none. */
  public static final RequestLimits DEFAULT =
      new RequestLimits(Protocol.MAX_REQUEST_BYTES, Protocol.MAX_TXN_OPERATIONS);

  /**
   * No store accepts more. Everything that carries stored data has room for these limits, whatever
   * is configured.
   */
  public static final RequestLimits HIGHEST =
      new RequestLimits(RequestMemory.MAX_REQUEST_BYTES, 20_000);

  /** Returns the least limits that admit a request of this size. */
  public static RequestLimits forBytes(int bytes) {
    return new RequestLimits(bytes, 0);
  }

  /** Returns the least limits that admit so many operations. */
  public static RequestLimits forOperations(int operations) {
    return new RequestLimits(0, operations);
  }

  public static RequestLimits of(ReportedLimits message) {
    return message.getRequestBytes() == 0
        ? DEFAULT
        : new RequestLimits(message.getRequestBytes(), message.getTxnOperations());
  }

  public ReportedLimits toMessage() {
    return ReportedLimits.newBuilder()
        .setRequestBytes(bytes)
        .setTxnOperations(txnOperations)
        .build();
  }

  public boolean covers(RequestLimits needed) {
    return bytes >= needed.bytes && txnOperations >= needed.txnOperations;
  }

  /** Returns the lower value of each limit. */
  public RequestLimits min(RequestLimits other) {
    return new RequestLimits(
        Math.min(bytes, other.bytes), Math.min(txnOperations, other.txnOperations));
  }

  /**
   * Returns the limits for a request whose keys have received the prefix of a namespace after its
   * size was checked.
   */
  public RequestLimits withPrefixMargin() {
    return new RequestLimits(bytes + (2 << 20), txnOperations);
  }
}
