package io.quorate.region.split;

import io.quorate.model.Borders;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** Counts the requests of a region and samples their keys. Not thread-safe. */
public final class LoadSample {
  /**
   * Number of samples per check. Several checks together are enough to find the middle of the load.
   */
  static final int SAMPLES = 20;

  private long requests;
  private long bytes;
  private final List<KeyRange> samples = new ArrayList<>(SAMPLES);
  /** State of the random numbers. They must be cheap, not good. */
  private long randomState;

  public LoadSample(long seed) {
    this.randomState = seed;
  }

  /**
   * Load between two checks.
   *
   * @param requests number of requests
   * @param bytes total size of the requests
   * @param cpuNanos CPU time of the region's busiest stage, which runs on one thread at a time
   * @param samples ranges of some requests, mostly single keys
   */
  public record Window(long requests, long bytes, long cpuNanos, List<KeyRange> samples) {
    public Window {
      samples = List.copyOf(samples);
    }
  }

  /**
   * Counts a request.
   *
   * @return position for {@link #keep}; -1 if the request is not sampled
   */
  public int offer(int size) {
    requests++;
    bytes += size;
    if (requests <= SAMPLES) {
      return (int) requests - 1;
    }
    long place = Long.remainderUnsigned(draw(), requests);
    return place < SAMPLES ? (int) place : -1;
  }

  /** Stores the range of the request that was counted last. */
  public void keep(int place, KeyRange requestedRange) {
    if (place < samples.size()) {
      samples.set(place, Borders.widen(requestedRange));
    } else {
      samples.add(Borders.widen(requestedRange));
    }
  }

  private long draw() {
    randomState = randomState * 6364136223846793005L + 1442695040888963407L;
    return randomState >>> 17;
  }

  /** Returns the load since the last call, and resets it. */
  public Window take(long cpuNanos) {
    Window window = new Window(requests, bytes, cpuNanos, samples);
    requests = 0;
    bytes = 0;
    samples.clear();
    return window;
  }
}
