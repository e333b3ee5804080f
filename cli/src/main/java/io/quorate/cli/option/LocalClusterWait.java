package io.quorate.cli.option;

import io.quorate.cli.exit.CommandFailedException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Waits for a cluster on the default addresses, which a script may have just started. Stateless.
 * Blocks.
 */
public final class LocalClusterWait {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private LocalClusterWait() {}

  /**
   * Returns a value for {@code --pd}. If it must wait, it says so at once on standard error.
   *
   * @throws CommandFailedException if nothing listens within the timeout
   */
  public static String address(Duration timeout) {
    return address(LocalAddress::find, timeout, System.err::println);
  }

  /** Returns a value for {@code --pd} at once, for a process that may start before its cluster. */
  public static String expectedAddress() {
    try {
      return LocalAddress.find();
    } catch (CommandFailedException notYet) {
      return ConnectionOptions.DEFAULT_PD + "," + LocalAddress.SERVER;
    }
  }

  static String address(Supplier<String> find, Duration timeout, Consumer<String> notice) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (boolean first = true; ; first = false) {
      try {
        return find.get();
      } catch (CommandFailedException notYet) {
        if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
          throw notYet;
        }
        if (first) {
          notice.accept("quorate: waiting for a cluster on " + LocalAddress.SERVER + ": "
              + LocalAddress.ADVICE);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
