package io.quorate.soak.load;

import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.RegionListing;
import io.quorate.client.retry.Failure;
import io.quorate.client.store.Deliveries;
import io.quorate.client.store.StoreCall;
import io.quorate.client.store.StoreConnection;
import io.quorate.client.store.StoreLimits;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.GetRequest;
import io.quorate.proto.KeyValue;
import io.quorate.proto.RegionError;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.soak.check.Op;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Reads random keys from every store continuously, even if the store is paused or not the leader.
 * It does not wait for a response before the next request. A leader that was paused and replaced
 * finds reads in its sockets when it resumes, and none of its responses may be stale. Owned by one
 * round. One thread sends the requests, and the event loops of its own channels handle the
 * responses.
 */
public final class DirectReadLoop implements AutoCloseable {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(3);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long HELD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int REQUEST_BYTES = 64;

  private final LoadKeys keys;
  private final ChannelFactory channels =
      new ChannelFactory(TransportConfig.defaults(), "direct-reads-io");
  private final List<Target> targets = new ArrayList<>();
  private final boolean changing;
  private final Queue<Op> completed = new ConcurrentLinkedQueue<>();
  private final AtomicLong held = new AtomicLong();
  private final RepeatedSteps steps = new RepeatedSteps();
  private volatile boolean hurried;

  /**
   * Gets the list of stores, which must not change during the round, and starts the reads.
   *
   * @param map provides the regions for the requests, including outdated ones
   * @param pause interval of the requests to each store, at least 3 ms
   * @param changing whether regions change during the round. A store may then correctly respond
   *     that it has no region for a key.
   */
  public DirectReadLoop(
      String pdAddresses, LoadKeys keys, MapLoop map, Duration pause, boolean changing, long seed) {
    this.keys = keys;
    this.changing = changing;
    PlacementClientConfig config =
        PlacementClientConfig.defaults(Endpoint.parseList(pdAddresses), 0);
    try (PlacementClient placement = PlacementClient.connect(config, channels)) {
      RegionListing listing = placement.lookup(KeyRange.ALL, 0).join();
      for (StoreDescriptor store : listing.stores()) {
        StoreConnection connection = new StoreConnection(
            store,
            channels.open(Endpoint.parse(store.clientAddress())),
            Wire.clientEnvelope(placement.clusterId(), seed, store.id()),
            StoreLimits.defaults(),
            Runnable::run);
        targets.add(new Target(connection, new AtomicLongArray(keys.regions())));
      }
    }
    SplittableRandom random = new SplittableRandom(seed);
    steps.start("direct-reads", INTERVAL_MIN, iteration -> {
      int key = random.nextInt(keys.count());
      Bytes bytes = keys.bytes(key);
      map.owner(bytes, random)
          .ifPresent(region -> targets.forEach(
              target -> target.store.submit(new DirectRead(target, region, key, bytes))));
      Waits.until(() -> hurried || steps.isStopped(), pause.minus(INTERVAL_MIN));
    });
  }

  /**
   * Store that receives the reads.
   *
   * @param inTouch for each region, the start time of the newest request whose response showed that
   *     the replica knows a leader
   */
  private record Target(StoreConnection store, AtomicLongArray inTouch) {}

  /** Sets whether the pause is ignored. {@link #inTouchSince} needs a read of each region. */
  public void setHurried(boolean hurried) {
    this.hurried = hurried;
  }

  /**
   * Returns whether the store has shown since that time that each of its replicas knows a leader.
   */
  public boolean inTouchSince(String clientAddress, long nanos) {
    return targets.stream()
        .filter(target -> target.store.store().clientAddress().equals(clientAddress))
        .allMatch(target -> IntStream.range(0, keys.regions())
            .allMatch(region -> target.inTouch.get(region) >= nanos));
  }

  /** Sends one get to one store, without retries. */
  private final class DirectRead extends StoreCall {
    private final Target target;
    private final RegionDescriptor region;
    private final int key;
    private final Bytes bytes;
    private final long startedAt = System.nanoTime();

    DirectRead(Target target, RegionDescriptor region, int key, Bytes bytes) {
      this.target = target;
      this.region = region;
      this.key = key;
      this.bytes = bytes;
      setAttemptDeadlineNanos(startedAt + TIMEOUT_NANOS);
    }

    @Override
    protected Request.Builder request(long nowNanos) {
      return Request.newBuilder()
          .setRegionId(region.id().value())
          .setEpoch(Wire.epoch(region.epoch()))
          .setTimeoutMs((int) TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS))
          .setGet(GetRequest.newBuilder().setKey(bytes.toByteString()));
    }

    @Override
    protected int sizeBytes() {
      return REQUEST_BYTES;
    }

    @Override
    protected void onResponse(Response response, Deliveries deliveries) {
      long ended = System.nanoTime();
      if (ended - startedAt > HELD_NANOS) {
        held.incrementAndGet();
      }
      if (isInTouch(response)) {
        target.inTouch.accumulateAndGet(keys.region(key), startedAt, Math::max);
      }
      if (!response.hasGet()) {
        return;
      }
      if (!response.getGet().hasKv()) {
        completed.add(Op.read(key, 0, 0, 0, startedAt, ended));
      } else {
        KeyValue kv = response.getGet().getKv();
        long value = LoadKeys.parseValue(kv.getValue().toStringUtf8());
        completed.add(Op.read(key, value, kv.getModRevision(), kv.getVersion(), startedAt, ended));
      }
    }

    private boolean isInTouch(Response response) {
      RegionError error = response.getRegionError();
      return response.hasGet()
          || error.getNotLeader().hasLeader()
          || (changing && (error.hasRegionNotFound() || error.hasEpochMismatch()));
    }

    @Override
    protected void failed(Failure failure, Deliveries deliveries) {
      // A store that is down or paused does not respond.
    }
  }

  /**
   * Returns the number of requests that the store answered after a second or more, with any result.
   * The store was paused or isolated then.
   */
  public long held() {
    return held.get();
  }

  /**
   * Stops the reads, drops the outstanding ones, and returns the results. Adds unexpected
   * exceptions to the violations.
   */
  public List<Op> stop(List<String> violations) {
    close();
    violations.addAll(steps.failures());
    return List.copyOf(completed);
  }

  @Override
  public void close() {
    steps.stop();
    targets.forEach(target -> target.store.close());
    channels.close();
  }
}
