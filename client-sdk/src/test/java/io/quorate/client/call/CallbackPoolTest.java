package io.quorate.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

class CallbackPoolTest {
  private static final ClientConfig CONFIG = ClientConfig.of("127.0.0.1:1");

  /** Creates a pool like an application whose classes have their own class loader. */
  private static CallbackPool of(ClientConfig config, ClassLoader application) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(application);
    try {
      return CallbackPool.of(config);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private static ClassLoader seenIn(CallbackPool pool) throws Exception {
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    pool.execute(() -> seen.complete(Thread.currentThread().getContextClassLoader()));
    return seen.get(20, TimeUnit.SECONDS);
  }

  @Test
  @SuppressWarnings("try") // The test closes the pool early.
  void callbacksUseTheClassLoaderOfTheClientsCreator() throws Exception {
    ExecutorService users = Executors.newSingleThreadExecutor();
    try (URLClassLoader application = new URLClassLoader(new URL[0], null);
        CallbackPool own = of(CONFIG, application);
        CallbackPool given = of(CONFIG.withCallbackExecutor(users), application)) {
      assertThat(seenIn(own)).isSameAs(application);
      assertThat(seenIn(given)).isSameAs(application);
      assertThat(
              users.submit(() -> Thread.currentThread().getContextClassLoader()).get())
          .as("the user's thread afterwards")
          .isNotSameAs(application);
      own.close();
      assertThat(seenIn(own)).as("after the client was closed").isSameAs(application);
    } finally {
      users.shutdownNow();
    }
  }

  @Test
  void taskThatThrowsARejectionRunsOnce() {
    AtomicInteger runs = new AtomicInteger();
    CallbackPool inPlace = CallbackPool.of(CONFIG.withCallbackExecutor(Runnable::run));
    Assertions.assertThatThrownBy(() -> inPlace.execute(() -> {
          runs.incrementAndGet();
          throw new RejectedExecutionException("of the task's own");
        }))
        .isInstanceOf(RejectedExecutionException.class);
    assertThat(runs).hasValue(1);
  }
}
