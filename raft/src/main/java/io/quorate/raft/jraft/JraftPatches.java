package io.quorate.raft.jraft;

import io.quorate.raft.mailbox.DisruptorGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and applies the patches that affect jraft in the whole process. Thread-safe. */
public final class JraftPatches {
  private static final Logger LOG = LoggerFactory.getLogger(JraftPatches.class);
  private static final String BUFFERS_PER_THREAD = "jraft.max_collector_size_per_thread";
  private static final String OLD_MESSAGES_ACCEPTED =
      "com.google.protobuf.use_unsafe_pre22_gencode";
  private static final String OLD_MESSAGES_REFUSED =
      "com.google.protobuf.error_on_unsafe_pre22_gencode";

  private JraftPatches() {}

  /**
   * Call it before the first node is created. Later calls change nothing.
   *
   * @throws IllegalStateException if the original Disruptor is on the class path, or if jraft lacks
   *     a private member that this module uses
   */
  public static void apply() {
    // jraft reads the property once. Without it each thread would keep up to 256 buffers of up to 4
    // MiB, and a burst of large values would fill the heap permanently.
    System.getProperties().putIfAbsent(BUFFERS_PER_THREAD, "0");
    // protobuf warns about jraft's messages, which an old protoc generated. A setting of the
    // application is kept.
    if (System.getProperty(OLD_MESSAGES_REFUSED) == null) {
      System.getProperties().putIfAbsent(OLD_MESSAGES_ACCEPTED, "true");
    }
    DisruptorGuard.check();
    try {
      keepSignal();
      JraftThreads.adopt();
    } catch (ExceptionInInitializerError e) {
      throw new IllegalStateException("unsupported version of jraft: " + e.getCause(), e);
    }
  }

  /** The first node would take SIGUSR2, with which the JVM suspends threads for Flight Recorder. */
  private static void keepSignal() {
    try {
      JraftFields.disableSignals();
    } catch (ReflectiveOperationException | IllegalStateException e) {
      LOG.warn(
          "jraft takes SIGUSR2, do not use Flight Recorder in this process: cause={}",
          String.valueOf(e.getCause() == null ? e : e.getCause()));
    }
  }
}
