package io.quorate.auth;

import io.grpc.Status;
import io.quorate.api.Internal;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The refusals of a caller that lacks the cluster key. Every server repeats them.
 *
 * <p>The name of a refusal is its code in the protocol. It ends the description of the status,
 * since that alone reaches the exceptions of a client. The sentence before it may change.
 *
 * @hidden
 */
@Internal
public enum ProcessRefusal {
  NOT_A_PROCESS("only cluster processes may send this request: "),
  NOT_A_CLIENT(
      "the certificate is valid only for cluster processes: use one of --trusted-ca-file, or ");

  private final String cause;

  ProcessRefusal(String cause) {
    this.cause = cause;
  }

  public Status status() {
    return Status.UNAUTHENTICATED.withDescription(
        cause + "start this process with the cluster's --cluster-key " + code());
  }

  private String code() {
    return "[" + name() + "]";
  }

  /** Returns whether a message reports one of these refusals. */
  public static boolean isIn(@Nullable String message) {
    return message != null
        && Stream.of(values()).anyMatch(refusal -> message.contains(refusal.code()));
  }
}
