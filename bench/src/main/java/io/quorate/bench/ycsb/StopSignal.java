package io.quorate.bench.ycsb;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops a phase at Ctrl-C or SIGTERM, and delays the exit until its results are written.
 * Thread-safe.
 */
final class StopSignal {
  private static final long EXIT_TIMEOUT_SECONDS = 30;

  private final CountDownLatch released = new CountDownLatch(1);
  private final Thread hook;

  StopSignal(Runnable stop) {
    hook = new Thread(
        () -> {
          stop.run();
          awaitRelease();
        },
        "ycsb-stop");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void awaitRelease() {
    try {
      if (!released.await(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        System.err.println("quorate: the run did not stop in time, so it has no result");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets the process exit. */
  void release() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      released.countDown();
    }
  }
}
