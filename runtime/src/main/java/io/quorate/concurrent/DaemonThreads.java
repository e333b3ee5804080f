package io.quorate.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named daemon threads, which do not keep the JVM running. Thread-safe. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Creates a thread; the caller starts it. */
  public static Thread unstarted(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a factory that gives each thread the same name: for executors with one thread. */
  public static ThreadFactory named(String name) {
    return task -> unstarted(task, name);
  }

  /** Returns a factory that names its threads {@code prefix-1}, {@code prefix-2} and so on. */
  public static ThreadFactory numbered(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return task -> unstarted(task, prefix + "-" + count.incrementAndGet());
  }
}
