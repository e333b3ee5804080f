package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReservationTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final MemoryPool pool = MemoryPool.overdrawing("test", 100, 500, LONG);

  @Test
  void aCallWaitsWithNothingAndAClosedOneReturnsWhatItGetsLater() {
    Reservation first = new Reservation(pool);
    Reservation second = new Reservation(pool);
    assertThat(first.tryHold(60) && second.tryHold(30)).isTrue();
    assertThat(second.tryHold(70)).isFalse();

    CompletableFuture<Void> granted = second.await(70, LONG);
    assertThat(pool.used()).isEqualTo(60);
    second.close();
    first.close();

    assertThat(granted).isCompleted();
    assertThat(pool.used()).isZero();
  }

  @Test
  void oneReservationAtATimeMayExceedTheLimit() {
    assertThat(new Reservation(pool).tryHold(40)).isTrue();
    assertThat(new Reservation(pool).await(501, LONG)).isCompletedExceptionally();
    assertThat(new Reservation(pool).tryHold(500)).isTrue();
    assertThat(new Reservation(pool).tryHold(1)).isFalse();
  }
}
