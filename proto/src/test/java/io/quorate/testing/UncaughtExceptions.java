package io.quorate.testing;

import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Reports an uncaught exception of any thread as a failure of the next test class that ends. JUnit
 * registers it in every module that uses this package.
 *
 * <p>Awaitility's own handler is disabled, since it notices an exception only if some test is
 * waiting at that moment.
 */
public final class UncaughtExceptions implements BeforeAllCallback, AfterAllCallback {
  private static final AtomicReference<@Nullable AssertionError> FIRST = new AtomicReference<>();

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
    Thread.setDefaultUncaughtExceptionHandler(UncaughtExceptions::record);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    throwRecorded();
  }

  static void throwRecorded() {
    AssertionError first = FIRST.getAndSet(null);
    if (first != null) {
      throw first;
    }
  }

  private static void record(Thread thread, Throwable failure) {
    AssertionError report = new AssertionError(
        "uncaught in thread " + thread.getName() + ", which may belong to another test: " + failure,
        failure);
    FIRST.compareAndSet(null, report);
    report.printStackTrace();
  }
}
