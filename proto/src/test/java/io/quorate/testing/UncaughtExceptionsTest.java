package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class UncaughtExceptionsTest {
  @Test
  void isRegisteredAndReportsTheExceptionOfAnotherThread() throws InterruptedException {
    RuntimeException failure = new IllegalStateException("expected by this test");
    Thread thread = new Thread(() -> {
      throw failure;
    });

    thread.start();
    thread.join();

    assertThatThrownBy(UncaughtExceptions::throwRecorded)
        .hasMessageContaining(thread.getName())
        .cause()
        .isSameAs(failure);
  }
}
