package io.quorate.raft.mailbox;

import java.util.concurrent.Executor;

/** @deprecated use {@link LocalRunQueue} */
@Deprecated
public final class Following {
  private Following() {}

  public static void handle(Runnable arrival) {
    LocalRunQueue.handle(arrival);
  }

  public static void together(Runnable arrivals) {
    LocalRunQueue.together(arrivals);
  }

  public static boolean takesCallback(Runnable task, Executor executor) {
    return LocalRunQueue.takesCallback(task, executor);
  }
}
