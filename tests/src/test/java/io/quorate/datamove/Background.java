package io.quorate.datamove;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A tool that runs on a thread of its own until it ends or is closed. */
public final class Background implements AutoCloseable {
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Thread thread;

  /** The tool. */
  public interface Task {
    void run() throws Exception;
  }

  public Background(Task task) {
    this.thread = new Thread(() -> {
      try {
        task.run();
        end.complete(null);
      } catch (Exception | AssertionError e) {
        end.completeExceptionally(e);
      }
    });
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for a condition. Fails at once if the tool fails. */
  public void until(Callable<Boolean> condition) {
    await().atMost(TestCluster.TIMEOUT).until(() -> {
      end.getNow(null);
      return condition.call();
    });
  }

  @Override
  public void close() {
    thread.interrupt();
    end.exceptionally(failure -> null).join();
  }
}
