package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConfirmationTest {
  private static long seconds(int count) {
    return Duration.ofSeconds(count).toNanos();
  }

  @Test
  void onlyARecentMomentWhoseRevisionIsStoredIsConfirmed() {
    Confirmation confirmation = new Confirmation();
    Moment first = new Moment(10, 1);
    confirmation.offer(first, 0);
    confirmation.offer(new Moment(20, 2), seconds(1));
    assertThat(confirmation.confirm(9, seconds(1))).isEmpty();
    assertThat(confirmation.confirm(10, seconds(2))).contains(first);

    confirmation.offer(new Moment(20, 3), seconds(3));
    assertThat(confirmation.confirm(20, seconds(3))).as("too soon").isEmpty();

    confirmation.offer(new Moment(30, 4), seconds(10));
    assertThat(confirmation.confirm(30, seconds(51))).as("far behind").isEmpty();
  }
}
