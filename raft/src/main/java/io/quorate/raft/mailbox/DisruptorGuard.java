package io.quorate.raft.mailbox;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.dsl.Disruptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;

/**
 * Rejects a class path that contains the original LMAX Disruptor. Its classes and our replacements
 * would hide each other.
 */
public final class DisruptorGuard {
  private static final String RING = "com/lmax/disruptor/RingBuffer.class";

  private DisruptorGuard() {}

  /**
   * Checks the classes that this class loader finds. The host calls it once, before any group
   * starts.
   *
   * @throws IllegalStateException with the location of the other artifact
   */
  public static void check() {
    ClassLoader loader = DisruptorGuard.class.getClassLoader();
    try {
      check(
          List.of(Disruptor.class, RingBuffer.class),
          Collections.list(
              loader == null ? ClassLoader.getSystemResources(RING) : loader.getResources(RING)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void check(List<Class<?>> loaded, List<URL> found) {
    boolean ours = loaded.stream().allMatch(StandIn.class::isAssignableFrom);
    if (!ours || found.size() > 1) {
      throw new IllegalStateException(
          "com.lmax:disruptor is on the class path, but quorate-raft contains a replacement for it; exclude one of "
              + found);
    }
  }
}
