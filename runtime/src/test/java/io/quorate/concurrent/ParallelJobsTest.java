package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ParallelJobsTest {
  private final CountDownLatch release = new CountDownLatch(1);

  private String slow() throws InterruptedException {
    release.await();
    return "slow";
  }

  private static String fail() throws IOException {
    throw new IOException("expected");
  }

  @Test
  void resultsHaveTheOrderOfTheJobs() throws InterruptedException, ExecutionException {
    try (var jobs = new ParallelJobs<String>("test", 2, List.of(this::slow, () -> "fast"))) {
      assertThat(jobs.await(done -> release.countDown(), () -> {})).containsExactly("slow", "fast");
    }
  }

  @Test
  void aFailureDoesNotWaitForEarlierJobs() {
    try (var jobs =
        new ParallelJobs<String>("test", 2, List.of(this::slow, ParallelJobsTest::fail))) {
      assertThatThrownBy(() -> jobs.await(done -> {}, () -> {}))
          .hasCauseInstanceOf(IOException.class);
    }
  }
}
