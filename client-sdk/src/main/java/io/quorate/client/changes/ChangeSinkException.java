package io.quorate.client.changes;

import io.quorate.client.RefusedException;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.Futures;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RefusalCode;
import org.jspecify.annotations.Nullable;

/** A change feed into a sink cannot continue. The message says why and what to do, in one line. */
public final class ChangeSinkException extends RuntimeException {
  public ChangeSinkException(String message) {
    super(message);
  }

  public ChangeSinkException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns whether the cluster has removed the changes that the sink needs next. */
  public boolean isCompacted() {
    Throwable cause = getCause();
    return cause != null && isCompacted(cause);
  }

  static boolean isCompacted(Throwable thrown) {
    Throwable failure = Futures.cause(thrown);
    return (failure instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED)
        || (failure instanceof PlacementException pd && pd.code() == PlacementError.Code.COMPACTED);
  }
}
