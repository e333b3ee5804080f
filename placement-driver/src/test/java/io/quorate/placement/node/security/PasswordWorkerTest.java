package io.quorate.placement.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Holds the thread beyond any timeout, and counts the work for each success. */
class PasswordWorkerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final PasswordWorker worker = new PasswordWorker("test-password");
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final List<String> hashed = new CopyOnWriteArrayList<>();

  private CompletableFuture<Object> submit(int namespace, String password, boolean waiting) {
    return worker.submit(namespace, "client", Bytes.utf8(password), () -> waiting, () -> {
      started.complete(true);
      released.join();
      hashed.add(password);
      return password;
    });
  }

  @BeforeEach
  void holdTheThread() {
    assertThat(submit(0, "running", true)).isNotDone();
    assertThat(started).succeedsWithin(TIMEOUT);
  }

  @AfterEach
  void stop() {
    released.complete(true);
    worker.stop();
  }

  @Test
  void retriesJoinTheirFirstAttemptsAndKeepTheirPlaces() {
    List<String> passwords =
        IntStream.range(0, 200).mapToObj(i -> "password " + i).toList();
    for (int attempt = 0; attempt < 5; attempt++) {
      passwords.forEach(password -> assertThat(submit(0, password, false)).isNotDone());
    }
    Map<String, CompletableFuture<Object>> results = new HashMap<>();
    for (int i = passwords.size() - 1; i >= 0; i--) {
      results.put(passwords.get(i), submit(0, passwords.get(i), true));
    }
    results.put("running", submit(0, "running", true));
    released.complete(true);

    results.forEach(
        (password, result) -> assertThat(result).succeedsWithin(TIMEOUT).isEqualTo(password));
    assertThat(hashed.subList(1, hashed.size())).isEqualTo(passwords);
  }

  @Test
  void workWithoutACallerIsSkippedAndNoResultIsKept() {
    CompletableFuture<Object> abandoned = submit(0, "abandoned", false);
    CompletableFuture<Object> ofTenant = submit(1, "running", true);
    released.complete(true);

    assertThat(abandoned).failsWithin(TIMEOUT);
    assertThat(ofTenant).succeedsWithin(TIMEOUT);
    assertThat(submit(0, "running", true)).succeedsWithin(TIMEOUT);
    assertThat(hashed).containsExactly("running", "running", "running");
  }

  @Test
  void joinedRequestsAreLimited() {
    for (int i = 0; i < PasswordWorker.JOINED_MAX + PasswordQueue.NAMESPACE_MAX; i++) {
      assertThat(submit(0, "running", true)).isNotDone();
    }
    assertThat(submit(0, "running", true)).isCompletedExceptionally();
  }
}
