package io.quorate.lab.duet;

import io.quorate.bench.controlplane.ControlPlane;
import io.quorate.bench.controlplane.ControlPlaneOptions;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.load.DataSet;
import io.quorate.bench.load.KeyRequests;
import io.quorate.bench.ycsb.AsyncStore;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One of the two clusters with its clients. Owned by one thread at a time. */
final class LoadedCluster implements AutoCloseable {
  private static final int CREATES_IN_FLIGHT = 512;

  /**
   * Two clusters that have just started saturate a small machine for seconds. A duet does not judge
   * latency.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(20);

  /** The loads that a duet can compare. */
  enum Load {
    PUT,
    NEW_KEY,
    GET,
    RANGE,
    QUIET_RANGE,
    CONTROL_PLANE;

    static Load named(String name) {
      return Arrays.stream(values())
          .filter(load -> load.label().equals(name))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("there is no load '" + name
              + "': choose from put, new-key, get, range, quiet-range, control-plane"));
    }

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final List<String> endpoints;
  private final List<Long> pids;
  private final AsyncStore store;
  private final KeyRequests keys;
  private boolean keysCreated;
  private @Nullable ControlPlane plane;
  private ThreadTimes times;

  /**
   * @param placement address of a placement driver
   * @param endpoints client addresses of the stores
   */
  LoadedCluster(String placement, List<String> endpoints, List<Long> pids, DataSet data)
      throws IOException {
    this.endpoints = endpoints;
    this.pids = pids;
    this.times = ThreadTimes.read(pids);
    this.store = new AsyncStore.Sdk(
        QuorateClient.open(ClientConfig.of(placement).withTimeouts(TIMEOUT, ATTEMPT_TIMEOUT)));
    this.keys = new KeyRequests(store, data, /* zipfian= */ false);
  }

  /** Writes the data of a load, and returns its request. Blocks. */
  LoadGenerator.Request prepare(Load load, ControlPlaneOptions options)
      throws InterruptedException {
    if (load != Load.CONTROL_PLANE && load != Load.NEW_KEY && !keysCreated) {
      long failed = keys.createAll(new LoadGenerator(CREATES_IN_FLIGHT));
      if (failed > 0) {
        throw new IllegalStateException(failed + " keys could not be written to " + endpoints);
      }
      keysCreated = true;
    }
    return switch (load) {
      case PUT -> keys::put;
      case NEW_KEY -> keys::putNew;
      case GET -> keys::get;
      case RANGE -> keys::range;
      case QUIET_RANGE -> keys.quietRanges();
      case CONTROL_PLANE -> {
        plane = ControlPlane.start(endpoints, options);
        yield plane;
      }
    };
  }

  /** Returns the operations of the loop and the servers' time since the last call. */
  Cost takeCost(LoadGenerator loop) throws IOException {
    long operations = loop.interval().getTotalCount();
    ThreadTimes before = times;
    times = ThreadTimes.read(pids);
    return new Cost(operations, times.since(before));
  }

  /** Throws if the stopped loop had failures or wrong results: its cost would mean nothing. */
  void verify(LoadGenerator loop) throws InterruptedException {
    List<String> violations = new ArrayList<>();
    if (loop.errors() > 0) {
      violations.add(loop.errors() + " requests failed");
    }
    try (ControlPlane ended = plane) {
      plane = null;
      if (ended != null) {
        violations.addAll(ended.verify());
      }
    }
    if (!violations.isEmpty()) {
      throw new IllegalStateException(
          "cluster " + endpoints + ": " + String.join("; ", violations));
    }
  }

  @Override
  public void close() {
    if (plane != null) {
      plane.close();
    }
    store.close();
  }
}
