package io.quorate.placement.node.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.auth.AuthError;
import io.quorate.concurrent.DaemonThreads;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and checks passwords with bcrypt, which is slow by design. One thread serves the bounded queues of the namespaces in
 * turn. Thread-safe.
 */
public final class PasswordHost implements AutoCloseable {
  /** Maximum number of queued passwords of a namespace. Further requests fail with "too many requests". */
  private static final int QUEUE_MAX = 64;

  /** Cost factor of bcrypt, the same as etcd's: 2^cost rounds. */
  private static final int COST = 10;

  /** bcrypt ignores all further bytes. */
  private static final int PASSWORD_BYTES_MAX = 72;

  /** The first namespace is served next. No queue is empty. */
  @GuardedBy("this")
  private final Map<Integer, Queue<Runnable>> queues = new LinkedHashMap<>();

  /** Has one task for each queued password. */
  private final ExecutorService thread;

  private final ScheduledExecutorService timer;

  public PasswordHost(long member) {
    ThreadFactory created = DaemonThreads.named("pd-" + member + "-password");
    this.thread = Executors.newSingleThreadExecutor(created);
    this.timer = Executors.newSingleThreadScheduledExecutor(created);
  }

  /** Returns a timer for short tasks. */
  ScheduledExecutorService timer() {
    return timer;
  }

  /** Returns the hash of a password. Fails with {@link Busy} if the queue is full. */
  CompletableFuture<String> hash(int namespace, String password) {
    return inTurn(namespace, () -> BCrypt.hashpw(password, BCrypt.gensalt(COST)));
  }

  /** Returns whether the hash belongs to the password. Fails with {@link Busy} if the queue is full. */
  CompletableFuture<Boolean> matches(int namespace, String password, String hash) {
    return inTurn(namespace, () -> !isTooLong(password) && BCrypt.checkpw(password, hash));
  }

  static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX;
  }

  private synchronized void enqueue(int namespace, Runnable task) {
    Queue<Runnable> queue = queues.getOrDefault(namespace, new ArrayDeque<>());
    if (queue.size() >= QUEUE_MAX) {
      throw new RejectedExecutionException();
    }
    thread.execute(() -> next().run());
    queue.add(task);
    queues.putIfAbsent(namespace, queue);
  }

  private synchronized Runnable next() {
    int namespace = queues.keySet().iterator().next();
    Queue<Runnable> queue = Objects.requireNonNull(queues.remove(namespace));
    Runnable task = queue.remove();
    if (!queue.isEmpty()) {
      queues.put(namespace, queue);
    }
    return task;
  }

  private <T> CompletableFuture<T> inTurn(int namespace, Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, task -> enqueue(namespace, task));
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
