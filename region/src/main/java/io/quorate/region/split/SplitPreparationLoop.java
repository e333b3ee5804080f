package io.quorate.region.split;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the stores of a region flush before its split is proposed. A split is a logged write, which
 * waits for the flush of all unlogged ones, and the region would apply nothing meanwhile. Only
 * latency depends on this: a store that has not prepared flushes when it applies the split.
 *
 * <p>Has its own thread. Thread-safe.
 */
public final class SplitPreparationLoop implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SplitPreparationLoop.class);

  /** Time for which a store stays prepared. It writes applied data twice meanwhile. */
  private static final Duration PREPARED = Duration.ofSeconds(2);

  /** The requests are repeated, so that fast stores stay prepared while a slow one flushes. */
  private static final long REPEAT_MILLIS = 250;

  /** The preparation of one split. */
  private record Attempt(
      long number, Set<StoreId> voters, Set<StoreId> prepared, CountDownLatch ready) {}

  private final StoreId self;
  private final Consumer<Duration> flush;
  private final BiConsumer<StoreId, byte[]> sender;
  private final TaskScheduler thread = new TaskScheduler("split-preparation");
  private final TaskScheduler.Task flushing;

  /** The newest attempt of each store that waits for this one. */
  private final Map<StoreId, Long> requested = new ConcurrentHashMap<>();

  private volatile Attempt attempt =
      new Attempt(0, Set.of(), ConcurrentHashMap.newKeySet(), new CountDownLatch(0));

  /** @param flush prepares this store for the given time; may block */
  public SplitPreparationLoop(
      StoreId self, Consumer<Duration> flush, BiConsumer<StoreId, byte[]> sender) {
    this.self = self;
    this.flush = flush;
    this.sender = sender;
    this.flushing = thread.task("flush before a split", this::flushAndRespond);
  }

  /**
   * Blocks until this store and a majority of the voters are prepared, which the new regions need
   * for their first writes. Returns false after the timeout or an interrupt.
   */
  @CanIgnoreReturnValue
  public synchronized boolean prepare(RegionDescriptor region, Duration timeout) {
    List<Peer> peers = region.peers();
    Attempt begun = new Attempt(
        attempt.number() + 1,
        peers.stream()
            .filter(peer -> peer.role() == PeerRole.VOTER)
            .map(Peer::store)
            .collect(Collectors.toSet()),
        ConcurrentHashMap.newKeySet(),
        new CountDownLatch(1));
    attempt = begun;
    try {
      for (long waited = 0; waited < timeout.toMillis(); waited += REPEAT_MILLIS) {
        peers.forEach(
            peer -> send(peer.store(), new PreparationMessage(/* done= */ false, begun.number())));
        if (begun.ready().await(REPEAT_MILLIS, TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
      LOG.info(
          "stores did not flush in time before a split: region={} prepared={}",
          region.id(),
          begun.prepared());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Handles a message of another store. Returns false if it is of another kind. Does not block. */
  public boolean onStoreMessage(long from, byte[] bytes) {
    if (!PreparationMessage.isOne(bytes)) {
      return false;
    }
    try {
      receive(new StoreId(from), PreparationMessage.decode(bytes));
    } catch (CorruptDataException e) {
      LOG.warn("store sent an invalid message: store={} cause={}", from, e.getMessage());
    }
    return true;
  }

  private void send(StoreId to, PreparationMessage message) {
    if (to.equals(self)) {
      receive(self, message);
    } else {
      sender.accept(to, message.encode());
    }
  }

  private void receive(StoreId from, PreparationMessage message) {
    Attempt current = attempt;
    if (!message.done()) {
      requested.put(from, message.attempt());
      flushing.wake();
    } else if (message.attempt() == current.number() && current.voters().contains(from)) {
      current.prepared().add(from);
      if (current.prepared().contains(self)
          && 2 * current.prepared().size() > current.voters().size()) {
        current.ready().countDown();
      }
    }
  }

  private void flushAndRespond() {
    flush.accept(PREPARED);
    requested.forEach((store, number) -> {
      requested.remove(store, number);
      send(store, new PreparationMessage(/* done= */ true, number));
    });
  }

  /** Does not wait for a running flush; the database does when it is closed. */
  @Override
  public void close() {
    thread.stop(Duration.ZERO);
  }
}
