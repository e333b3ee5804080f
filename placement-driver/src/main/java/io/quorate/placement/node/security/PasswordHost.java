package io.quorate.placement.node.security;

import io.quorate.auth.AuthError;
import io.quorate.concurrent.DaemonThreads;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and checks passwords with bcrypt, which is slow by design. One thread processes them in order from a bounded
 * queue. Thread-safe.
 */
public final class PasswordHost implements AutoCloseable {
  /** Maximum number of queued passwords. Further requests fail with "too many requests". */
  private static final int QUEUE_MAX = 64;

  /** Cost factor of bcrypt, the same as etcd's: 2^cost rounds. */
  private static final int COST = 10;

  /** bcrypt ignores all further bytes. */
  private static final int PASSWORD_BYTES_MAX = 72;

  private final ThreadPoolExecutor thread;
  private final ScheduledExecutorService timer;

  public PasswordHost(long member) {
    ThreadFactory created = DaemonThreads.named("pd-" + member + "-password");
    this.thread = new ThreadPoolExecutor(
        1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE_MAX), created);
    this.timer = Executors.newSingleThreadScheduledExecutor(created);
  }

  /** Returns a timer for short tasks. */
  ScheduledExecutorService timer() {
    return timer;
  }

  /** Returns the hash of a password. Fails with {@link Busy} if the queue is full. */
  CompletableFuture<String> hash(String password) {
    return on(thread, () -> BCrypt.hashpw(password, BCrypt.gensalt(COST)));
  }

  /** Returns whether the hash belongs to the password. Fails with {@link Busy} if the queue is full. */
  CompletableFuture<Boolean> matches(String password, String hash) {
    return on(thread, () -> !isTooLong(password) && BCrypt.checkpw(password, hash));
  }

  static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX;
  }

  private static <T> CompletableFuture<T> on(Executor thread, Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, thread);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(new Busy());
    }
  }

  /** The queue of passwords is full. */
  static final class Busy extends RuntimeException {
    Busy() {
      super(AuthError.TOO_MANY_REQUESTS.text());
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    timer.shutdownNow();
  }
}
