package io.quorate.raft.transport;

import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Finds the event loop of a connection. gRPC callbacks without an executor of their own run on it.
 * Stateless.
 */
final class Loops {
  private Loops() {}

  /**
   * Returns the event loop that runs on this thread; null if there is none, for example with a
   * transport other than Netty.
   */
  static @Nullable Executor ofThisThread() {
    return ThreadExecutorMap.currentExecutor();
  }
}
