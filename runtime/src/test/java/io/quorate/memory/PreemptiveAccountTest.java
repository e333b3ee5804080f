package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PreemptiveAccountTest {
  private final MemoryPool pool = new MemoryPool("watches", 100, Duration.ZERO);
  private final PreemptiveAccount account = new PreemptiveAccount(pool);

  private final class Part extends PreemptiveAccount.Holder {
    private boolean held;

    Part(long rank) {
      super(rank);
    }

    Part reserve(long bytes) {
      held = account.tryReserve(this, bytes);
      return this;
    }

    @Override
    protected void onPreempted() {
      held = false;
    }
  }

  @Test
  void theOldestWorkBecomesCompleteInAnyOrderOfItsParts() {
    Random random = new Random(1);
    for (int run = 0; run < 20; run++) {
      List<Part> parts = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        parts.add(new Part(1 + i / 10));
      }
      Collections.shuffle(parts, random);
      parts.forEach(part -> part.reserve(1));

      assertThat(parts).allMatch(part -> part.held == (part.rank() <= 10));
      parts.forEach(account::release);
      assertThat(pool.used()).isZero();
    }
  }

  @Test
  void workWithoutARankNeitherPreemptsNorIsPreempted() {
    Part unranked = new Part(0).reserve(60);
    new Part(5).reserve(40);

    assertThat(new Part(0).reserve(1).held).isFalse();
    assertThat(new Part(1).reserve(50).held).isFalse();
    assertThat(unranked.held).isTrue();
  }

  @Test
  void whatCanNeverFitPreemptsNothing() {
    Part newer = new Part(2).reserve(10);

    assertThat(new Part(1).reserve(101).held).isFalse();
    assertThat(newer.held).isTrue();
  }
}
