package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.memory.RequestMemory.Part;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
  private final MemoryPool pool = new MemoryPool("tests", 100, Duration.ofMinutes(1));

  @Test
  void reservesUpToItsLimit() {
    assertThat(pool.tryReserve(60)).isTrue();
    assertThat(pool.tryReserve(41)).isFalse();
    assertThat(pool.tryReserve(40)).isTrue();
    assertThat(pool.isFull()).isTrue();
    assertThat(pool.refusals()).isEqualTo(1);
    pool.release(100);
    assertThat(pool.used()).isZero();
  }

  @Test
  void grantsWaitingReservationsInTheirOrder() {
    pool.add(90);
    CompletableFuture<Void> large = pool.reserve(50);
    CompletableFuture<Void> small = pool.reserve(5);
    // It would fit, but must not overtake the large reservation, which could otherwise wait
    // forever.
    assertThat(small).isNotDone();
    assertThat(pool.tryReserve(1)).isFalse();
    assertThat(pool.tryGrow(1)).isTrue();

    pool.release(41);
    assertThat(large).isCompleted();
    assertThat(small).isNotDone();
    pool.release(50);
    assertThat(small).isCompleted();
    assertThat(pool.used()).isEqualTo(55);
  }

  @Test
  void refusesOversizedRequestsImmediately() {
    assertThatThrownBy(() -> pool.reserve(101).join())
        .hasCauseInstanceOf(MemoryExhaustedException.class)
        .hasMessageContaining("limit 100 bytes")
        .hasMessageContaining("--request-memory");
  }

  @Test
  void refusesAReservationThatWaitedTooLong() {
    MemoryPool brief = new MemoryPool("tests", 100, Duration.ofMillis(1));
    brief.add(100);
    CompletableFuture<Void> late = brief.reserve(10);
    assertThatThrownBy(() -> late.get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(MemoryExhaustedException.class);
    brief.release(100);
    assertThat(brief.used()).isZero();
    assertThat(brief.refusals()).isEqualTo(1);
  }

  @Test
  void allPartsTogetherStayWithinTheBudget() {
    RequestMemory memory = new RequestMemory(20 << 20, Duration.ZERO);
    long sum =
        Stream.of(Part.values()).mapToLong(part -> memory.pool(part).limit()).sum();
    assertThat(sum).isBetween(19L << 20, 20L << 20);
    assertThatThrownBy(() -> new RequestMemory(1000, Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theWaitingReservationsOfAShareDoNotDelayOthers() {
    MemoryPool whole = new MemoryPool("test", 100, Duration.ofHours(1));
    MemoryPool flood = whole.share();

    assertThat(flood.tryReserve(40)).isTrue();
    CompletableFuture<Void> waiting = flood.reserve(40);

    assertThat(waiting).isNotDone();
    assertThat(whole.share().reserve(50)).isCompleted();
    flood.release(40);
    assertThat(waiting).isCompleted();
    assertThat(whole.used()).isEqualTo(90);
  }

  @Test
  void aShareGrowsWhenOthersRelease() {
    MemoryPool whole = new MemoryPool("test", 1600, Duration.ofHours(1));
    MemoryPool first = whole.share();
    MemoryPool second = whole.share();
    assertThat(first.tryReserve(1100)).isTrue();
    assertThat(second.tryReserve(300)).isTrue();

    List<CompletableFuture<Void>> waiting =
        Stream.generate(() -> second.reserve(100)).limit(20).toList();
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    first.release(1100);

    assertThat(waiting).filteredOn(CompletableFuture::isDone).hasSize(8);
    assertThat(whole.used()).isEqualTo(1100);
  }

  @Test
  void anEmptyShareGrantsWhatItsPoolHas() {
    MemoryPool whole = new MemoryPool("test", 100, Duration.ofHours(1));
    MemoryPool share = whole.share();

    assertThat(share.tryReserve(101)).isFalse();
    assertThat(share.reserve(101)).isCompletedExceptionally();
    assertThat(share.tryReserve(90)).isTrue();
    assertThat(share.tryGrow(1)).isFalse();
    assertThat(whole.refusals()).isEqualTo(3);
  }
}
