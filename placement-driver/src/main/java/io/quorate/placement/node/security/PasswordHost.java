package io.quorate.placement.node.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.auth.AuthError;
import io.quorate.auth.PasswordHashes;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and checks passwords with bcrypt, which is slow by design. Imported hashes of a higher
 * cost than usual have a thread of their own, so that no other login waits for them. Thread-safe.
 */
public final class PasswordHost implements AutoCloseable {
  /** bcrypt ignores all further bytes. */
  private static final int PASSWORD_BYTES_MAX = 72;

  static final String TOO_LONG = "quorate: a password may have at most 72 bytes";

  private final Worker usual;
  private final Worker costly;
  private final TaskScheduler timer;

  private record Job(Runnable run, CompletableFuture<?> result) {}

  /** One thread, which has one task for each queued password. */
  private static final class Worker {
    private final ExecutorService thread;

    @GuardedBy("this")
    private final PasswordQueue<Job> queue = new PasswordQueue<>();

    Worker(String name) {
      this.thread = Executors.newSingleThreadExecutor(DaemonThreads.named(name));
    }

    <T> CompletableFuture<T> submit(int namespace, String client, Supplier<T> work) {
      CompletableFuture<T> result = new CompletableFuture<>();
      Job job = new Job(
          () -> {
            Futures.ignore(result.completeAsync(work, Runnable::run));
          },
          result);
      add(namespace, client, job)
          .ifPresent(dropped -> dropped.result().completeExceptionally(new Busy()));
      return result;
    }

    private synchronized Optional<Job> add(int namespace, String client, Job job) {
      if (thread.isShutdown()) {
        return Optional.of(job);
      }
      Optional<Job> dropped = queue.add(namespace, client, job);
      if (dropped.isEmpty()) {
        thread.execute(() -> next().run().run());
      }
      return dropped;
    }

    private synchronized Job next() {
      return queue.remove();
    }

    synchronized void stop() {
      thread.shutdownNow();
    }
  }

  public PasswordHost(long member) {
    this.usual = new Worker("pd-" + member + "-password");
    this.costly = new Worker("pd-" + member + "-costly-password");
    this.timer = new TaskScheduler("pd-" + member + "-auth-timer");
  }

  /** Returns a timer for short tasks. */
  TaskScheduler timer() {
    return timer;
  }

  /**
   * Returns the hash of a password. Fails with {@link Busy} if the queue is full, and with
   * {@link IllegalArgumentException} if the password is too long.
   */
  public CompletableFuture<String> hash(int namespace, String password) {
    // No client that logs in has this address.
    return isTooLong(password)
        ? CompletableFuture.failedFuture(new IllegalArgumentException(TOO_LONG))
        : usual.submit(
            namespace,
            "administration",
            () -> BCrypt.hashpw(password, BCrypt.gensalt(PasswordHashes.COST)));
  }

  /**
   * Returns whether the hash belongs to the password. Fails with {@link Busy} if the queue is full.
   *
   * @param client its address
   */
  CompletableFuture<Boolean> matches(int namespace, String client, String password, String hash) {
    OptionalInt cost = PasswordHashes.cost(hash);
    if (cost.isEmpty() || isTooLong(password)) {
      return CompletableFuture.completedFuture(false);
    }
    return (cost.getAsInt() > PasswordHashes.COST ? costly : usual)
        .submit(namespace, client, () -> BCrypt.checkpw(password, hash));
  }

  static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX;
  }

  /** The queue of passwords is full. */
  static final class Busy extends RuntimeException {
    Busy() {
      super(AuthError.TOO_MANY_REQUESTS.text());
    }
  }

  @Override
  public void close() {
    usual.stop();
    costly.stop();
    timer.interrupt(Duration.ZERO);
  }
}
