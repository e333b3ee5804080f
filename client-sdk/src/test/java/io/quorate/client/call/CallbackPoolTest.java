package io.quorate.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
  void executorThatRunsTasksInPlaceNeverGetsTheCallingThread() throws Exception {
    try (CallbackPool pool = CallbackPool.of(CONFIG.withCallbackExecutor(Runnable::run))) {
      CompletableFuture<Thread> thread = new CompletableFuture<>();
      pool.execute(() -> thread.complete(Thread.currentThread()));

      assertThat(thread.get(20, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
    }
  }

  @Test
  void callbacksThatWaitForLaterOnesEndWithOneThread() throws Exception {
    ExecutorService one = Executors.newSingleThreadExecutor();
    ClientConfig config = ClientConfig.builder("127.0.0.1:1")
        .requestTimeout(Duration.ofSeconds(1))
        .callbackExecutor(one)
        .build();
    try (CallbackPool pool = CallbackPool.of(config)) {
      CountDownLatch last = new CountDownLatch(1);
      List<FutureTask<Boolean>> earlier = Stream.generate(
              () -> new FutureTask<>(() -> last.await(60, TimeUnit.SECONDS)))
          .limit(20)
          .toList();
      earlier.forEach(pool::execute);
      pool.execute(last::countDown);

      for (FutureTask<Boolean> callback : earlier) {
        assertThat(callback.get()).isTrue();
      }
    } finally {
      one.shutdownNow();
    }
  }
}
