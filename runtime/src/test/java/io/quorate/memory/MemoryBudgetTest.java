package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.memory.MemoryBudget.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
  private static final long MB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    // total, overhead, heap, direct, write buffers, block cache, open files
    "384, 172, 92, 53, 39, 28, 512",
    "704, 182, 228, 130, 97, 67, 704",
    "2048, 224, 798, 456, 256, 314, 2048",
    "8192, 416, 3402, 1024, 256, 3094, 8192",
    "32768, 1184, 4096, 1024, 493, 25971, 32768"
  })
  void dividesAStoresMemory(
      long total, long overhead, long heap, long direct, long writes, long cache, int files) {
    MemoryBudget budget = MemoryBudget.ofStore(total * MB);
    assertThat(budget)
        .isEqualTo(new MemoryBudget(
            total * MB, overhead * MB, heap * MB, direct * MB, writes * MB, cache * MB));
    assertThat(budget.openFiles()).isEqualTo(files);
  }

  @ParameterizedTest
  @CsvSource({
    "256, 136, 68, 30, 15, 7",
    "384, 140, 138, 61, 30, 15",
    "2048, 192, 1504, 256, 64, 32",
    "16384, 640, 4096, 256, 64, 32"
  })
  void dividesAPlacementDriversMemory(
      long total, long overhead, long heap, long direct, long writes, long cache) {
    assertThat(MemoryBudget.ofPlacementDriver(total * MB))
        .isEqualTo(new MemoryBudget(
            total * MB, overhead * MB, heap * MB, direct * MB, writes * MB, cache * MB));
  }

  @Test
  void partsNeverExceedTheTotal() {
    for (long total = 768; total < 100_000; total += 97) {
      for (int stores = 1; stores <= 7; stores += 2) {
        MemoryBudget budget = MemoryBudget.ofLocalCluster(total * MB, stores);
        assertThat(budget.overhead()
                + budget.heap()
                + budget.direct()
                + stores * (budget.writeBuffers() + budget.blockCache()))
            .isLessThanOrEqualTo(budget.total());
      }
      MemoryBudget store = MemoryBudget.ofStore(total * MB);
      assertThat(store.overhead()
              + store.heap()
              + store.direct()
              + store.writeBuffers()
              + store.blockCache())
          .isEqualTo(store.total());
    }
  }

  @Test
  void allLimitsTogetherFitIntoTheHeap() {
    int applyThreads = 4;
    for (long total = 384; total < 100_000; total += 7) {
      long heap = MemoryBudget.ofStore(total * MB).heap();
      long requests = MemoryBudget.requestBytes(heap);
      assertThat(MemoryBudget.HEAP_BASE
              + requests
              + MemoryBudget.raftBytes(requests)
              + MemoryBudget.stateBytes(heap)
              + 2 * MemoryBudget.indexCacheBytes(heap)
              + applyThreads * MemoryBudget.applyBytes(heap))
          .as("of a store with %s MiB", total)
          .isLessThanOrEqualTo(heap);
      assertThat(MemoryBudget.stateBytes(heap))
          .isGreaterThan(MemoryBudget.LARGEST_TRANSACTION)
          .isGreaterThanOrEqualTo(2 * MemoryBudget.newestVersionBytes(heap));
    }
  }

  @Test
  void requestsRaftAndTheCacheFitIntoTheOldGeneration() {
    for (long total = 384; total < 100_000; total += 7) {
      long heap = MemoryBudget.ofStore(total * MB).heap();
      long requests = MemoryBudget.requestBytes(heap);
      // The launcher sets -XX:NewRatio=3.
      assertThat(MemoryBudget.HEAP_BASE
              + requests
              + MemoryBudget.newestVersionBytes(heap)
              + MemoryBudget.raftBytes(requests))
          .as("of a store with %s MiB", total)
          .isLessThanOrEqualTo(heap * 3 / 4);
      assertThat(requests).isGreaterThanOrEqualTo(RequestMemory.LEAST_BYTES);
    }
  }

  @ParameterizedTest
  @CsvSource({
    // machine; store, placement driver, 'dev'; a store and a placement driver among 3 and 1
    "512, 384, 384, 768, 384, 256",
    "1024, 704, 384, 768, 384, 256",
    "4096, 2048, 512, 1792, 704, 384",
    "16384, 8192, 2048, 4096, 1155, 630",
    "65536, 32768, 8192, 16384, 4621, 2520"
  })
  void takesAShareOfTheMachineByDefault(
      long machine, long store, long pd, long dev, long storeAmong, long pdAmong) {
    assertThat(Role.STORE.defaultBytes(machine * MB)).isEqualTo(store * MB);
    assertThat(Role.PLACEMENT_DRIVER.defaultBytes(machine * MB)).isEqualTo(pd * MB);
    assertThat(Role.LOCAL_CLUSTER.defaultBytes(machine * MB)).isEqualTo(dev * MB);
    assertThat(MemoryBudget.ofOneAmong(Role.STORE, 3, 1, machine * MB)).isEqualTo(storeAmong * MB);
    assertThat(MemoryBudget.ofOneAmong(Role.PLACEMENT_DRIVER, 3, 1, machine * MB))
        .isEqualTo(pdAmong * MB);
  }

  @Test
  void refusesATotalThatIsTooSmall() {
    assertThatThrownBy(() -> MemoryBudget.ofStore(383 * MB))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("memory of 383 MiB is too small: this process needs at least 384 MiB;"
            + " raise --memory");
  }

  @Test
  void compactsWithAsManyThreadsAsProcessorsAndMemoryAllow() {
    assertThat(MemoryBudget.ofStore(704 * MB).backgroundJobs(64)).isEqualTo(2);
    assertThat(MemoryBudget.ofStore(8192 * MB).backgroundJobs(2)).isEqualTo(2);
    assertThat(MemoryBudget.ofStore(8192 * MB).backgroundJobs(12)).isEqualTo(6);
    assertThat(MemoryBudget.ofStore(8192 * MB).backgroundJobs(64)).isEqualTo(32);
    assertThat(MemoryBudget.ofStore(4096 * MB).backgroundJobs(64)).isEqualTo(16);
    assertThat(MemoryBudget.ofStore(65_536 * MB).backgroundJobs(256)).isEqualTo(32);
  }

  @Test
  void writeBuffersGrowAgainOnLargeMachines() {
    assertThat(MemoryBudget.ofStore(16_384 * MB).writeBuffers()).isEqualTo(256 * MB);
    assertThat(MemoryBudget.ofStore(32_768 * MB).writeBuffers()).isEqualTo(493 * MB);
    assertThat(MemoryBudget.ofStore(262_144 * MB).writeBuffers()).isEqualTo(1024 * MB);
  }
}
