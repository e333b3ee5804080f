package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallWindowTest {
  private final CallWindow window = new CallWindow();

  /** Returns how many of the calls the window has admitted. */
  private int start(int calls) {
    int started = 0;
    for (; started < calls && window.isOpen(); started++) {
      window.onStarted();
    }
    return started;
  }

  private void end(int calls, boolean succeeded, long nanos) {
    IntStream.range(0, calls).forEach(call -> window.onEnded(succeeded, nanos));
  }

  @Test
  void neitherQuickErrorsNorSlowSuccessesNorAFewTimeoutsLimitAConnection() {
    end(start(1_000), false, CallWindow.LATE_NANOS - 1);
    end(start(1_000), true, 100 * CallWindow.LATE_NANOS);
    end(start(CallWindow.LIMIT_MIN), false, CallWindow.LATE_NANOS);
    assertThat(start(100_000)).isEqualTo(100_000);
  }

  @Test
  void manyTimeoutsLimitAConnectionUntilItsCallsSucceedAgain() {
    end(start(1_000), false, CallWindow.LATE_NANOS);
    assertThat(start(1_000)).isEqualTo(CallWindow.LIMIT_MIN);
    end(CallWindow.LIMIT_MIN, true, 1);
    IntStream.range(0, 1_000).forEach(round -> end(start(1_000), true, 1));
    assertThat(start(1_000)).isEqualTo(1_000);
  }
}
