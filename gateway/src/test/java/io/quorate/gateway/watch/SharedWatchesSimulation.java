package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Subscriptions of one range join at any revision, lag and leave, while the SDK's watches deliver
 * fragments, fail, and lose their history.
 */
class SharedWatchesSimulation implements WatchBackend {
  private static final EventFilter ALL = new EventFilter(true, true, false);

  private final RequestMemory memory = new RequestMemory(RequestMemory.LEAST_BYTES, Duration.ZERO);
  private final SharedWatches shared = new SharedWatches(this, memory, Duration.ofSeconds(1));
  private final List<WatchEvent> history = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();
  private final List<Upstream> upstreams = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final Random random = new Random(1);
  private long revision = 1;
  private long known = 1;
  private long compacted;
  private int opened;

  @Seeds(200)
  void eachReceivesItsEventsOnceOrEnds(long seed) {
    random.setSeed(new SplittableRandom(seed).nextLong());
    MemoryPool events = memory.pool(RequestMemory.Part.WATCHES);
    long taken = events.limit() - List.of(0, 4_000, 1 << 20).get(random.nextInt(3));
    events.add(taken);
    int deliveries = 10 + random.nextInt(60);
    for (int step = 0; step < 1500; step++) {
      if (random.nextInt(100) < deliveries) {
        any(upstreams, Upstream::deliver);
      } else {
        act();
      }
    }
    settle();
    readers.stream().filter(reader -> !reader.slow).forEach(reader -> reader.assertHas(revision));

    for (Reader reader : List.copyOf(readers)) {
      reader.slow = false;
      reader.request();
    }
    settle();
    readers.forEach(reader -> reader.assertHas(revision));
    assertThat(readers)
        .allMatch(reader -> reader.complete >= reader.wanted, "progress is reported");
    assertThat(upstreams).as("current subscriptions share").hasSize(Math.min(1, readers.size()));

    List.copyOf(readers).forEach(Reader::cancel);
    tick();
    assertThat(upstreams).isEmpty();
    assertThat(timers).isEmpty();
    assertThat(events.used()).isEqualTo(taken);
  }

  @Test
  void aSlowSubscriptionContinuesAlthoughTheLastRevisionFromPdIsCompacted() {
    new Reader(ALL, revision, false).request();
    Reader slow = new Reader(ALL, revision, false);
    slow.slow = true;
    for (int i = 0; i < 3; i++) {
      slow.request();
      write(1);
      settle();
    }
    compacted = revision;
    write(1);
    settle();

    slow.request();
    settle();
    slow.assertHas(revision);
    assertThat(opened).isEqualTo(2);
  }

  @Test
  void currentSubscriptionsOpenOneWatchAlthoughOtherKeysChange() {
    for (int i = 0; i < 100; i++) {
      new Reader(ALL, ++revision, false).request();
    }
    assertThat(opened).isOne();
  }

  @Test
  void aFleetThatResumesAtManyRevisionsNeedsFewWatchesAndDelaysNoCurrentOne() {
    LongStream.range(0, 100).forEach(i -> write(1));
    for (long after = revision - 1; after > 0; after--) {
      new Reader(ALL, after, false).request();
    }
    assertThat(upstreams).hasSize(SharedWatches.WATCHES_PER_RANGE);

    Reader current = new Reader(ALL, revision, false);
    current.request();
    write(1);
    upstreams.get(upstreams.size() - 1).deliver();
    assertThat(current.events).hasSize(1);

    settle();
    readers.forEach(reader -> reader.assertHas(revision));
    assertThat(upstreams).hasSize(1);
  }

  @Test
  void aCompactedStartIsRefusedAlthoughAnIdleWatchCoversIt() {
    Reader idle = new Reader(ALL, revision, false);
    idle.request();
    revision = 10;
    compacted = 10;
    new Reader(ALL, 8, false).request();
    assertThat(readers).containsExactly(idle);
  }

  @Test
  void aFilteredSubscriptionGetsPeriodicProgressWhileOthersGetEvents() {
    new Reader(ALL, revision, false).request();
    Reader mute = new Reader(new EventFilter(false, false, false), revision, true);
    mute.request();
    for (int i = 0; i < 5; i++) {
      assertThat(mute.complete).isOne();
      write(1);
      upstreams.get(0).deliver();
      tick();
    }
    assertThat(mute.complete).isEqualTo(revision);
  }

  private void act() {
    int draw = random.nextInt(400);
    if (draw < 40) {
      write(random.nextInt(8) == 0 ? 12 : random.nextInt(2));
    } else if (draw < 75) {
      Reader reader = new Reader(
          new EventFilter(random.nextInt(4) > 0, random.nextInt(4) > 0, random.nextInt(8) == 0),
          random.nextInt(3) == 0 ? revision : random.nextLong(revision + 5),
          random.nextBoolean());
      reader.slow = random.nextBoolean();
      reader.request();
    } else if (draw < 85) {
      any(readers, Reader::cancel);
    } else if (draw < 105) {
      any(readers, Reader::requestProgress);
    } else if (draw < 115) {
      tick();
    } else if (draw < 116) {
      compacted = Math.max(compacted, random.nextLong(revision + 1));
    } else if (draw < 117) {
      any(upstreams, upstream -> upstream.fail(new UnavailableException("no memory", true)));
    } else {
      any(readers, Reader::request);
    }
  }

  private <T> void any(List<T> all, Consumer<T> action) {
    if (!all.isEmpty()) {
      action.accept(all.get(random.nextInt(all.size())));
    }
  }

  /** Lets everything happen, except that slow readers only finish their revision. */
  private void settle() {
    for (int round = 0; round < 200; round++) {
      List.copyOf(upstreams).forEach(Upstream::deliver);
      readers.stream().filter(reader -> reader.inside).toList().forEach(Reader::request);
      tick();
    }
  }

  private void tick() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private void write(int keys) {
    revision++;
    for (int i = 0; i < keys; i++) {
      KeyValue kv = new KeyValue(Bytes.utf8("k" + i), Bytes.EMPTY, 1, revision, 1, 0);
      history.add(new WatchEvent(
          random.nextBoolean() ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE,
          kv,
          Optional.of(kv)));
    }
  }

  private List<WatchEvent> eventsOf(EventFilter filter, long after, long upTo) {
    return history.stream()
        .filter(event -> event.revision() > after && event.revision() <= upTo)
        .filter(event -> event.type() == WatchEvent.Type.PUT ? filter.puts() : filter.deletes())
        .map(event -> new WatchEvent(
            event.type(), event.kv(), event.previous().filter(kv -> filter.previous())))
        .toList();
  }

  private final class Reader implements Subscription.Listener {
    private final Subscription subscription;
    private final long after;
    private final List<WatchEvent> events = new ArrayList<>();
    private long complete;
    private long wanted;
    private boolean slow;
    private boolean requested;
    private boolean inside;

    Reader(EventFilter filter, long after, boolean periodic) {
      this.subscription = new Subscription(KeyRange.ALL, filter, periodic, after, this);
      this.after = after;
      this.complete = after;
      known = revision;
      readers.add(this);
    }

    void request() {
      if (!requested) {
        requested = true;
        shared.request(subscription);
      }
    }

    void requestProgress() {
      wanted = revision;
      if (shared.requestProgress(subscription, revision)) {
        shared.request(subscription);
      }
    }

    void cancel() {
      assertHas(complete);
      shared.cancel(subscription);
      requested = false;
      readers.remove(this);
    }

    void assertHas(long upTo) {
      assertThat(events.stream().filter(event -> event.revision() <= upTo).toList())
          .isEqualTo(eventsOf(subscription.filter, after, upTo));
    }

    @Override
    public void onUpdate(WatchUpdate update) {
      if (!requested
          || update.revision() < complete
          || update.events().stream().anyMatch(event -> event.revision() <= complete)) {
        throw new AssertionError(
            update + " after revision " + complete + ", requested=" + requested);
      }
      requested = false;
      events.addAll(update.events());
      complete = update.revision();
      inside = update.isFragment();
      if (!slow) {
        request();
      }
    }

    @Override
    public void onEnd(Throwable cause, long reached) {
      assertThat(requested).isTrue();
      assertThat(reached).isGreaterThanOrEqualTo(complete);
      if (cause instanceof RefusedException refused) {
        assertThat(reached + 1).as("it needs compacted history").isLessThan(refused.compacted());
      }
      complete = reached;
      cancel();
    }
  }

  private final class Upstream implements Watch {
    private final EventFilter filter;
    private final WatchListener listener;
    private long delivered;
    private int nextSub;
    private long demand = 1;
    private boolean progressWanted;

    Upstream(WatchOptions options, WatchListener listener) {
      this.filter = new EventFilter(!options.noPut(), !options.noDelete(), options.previous());
      this.listener = listener;
      this.delivered = options.start() - 1;
    }

    void deliver() {
      assertThat(demand).isLessThanOrEqualTo(1);
      if (demand == 0 || !upstreams.contains(this)) {
        return;
      }
      if (delivered + 1 < compacted) {
        fail(new RefusedException(RefusalCode.COMPACTED, "compacted", compacted));
        return;
      }
      List<WatchEvent> left =
          eventsOf(filter, delivered, revision).stream().skip(nextSub).toList();
      if (left.isEmpty() && !progressWanted) {
        return;
      }
      demand--;
      progressWanted &= !left.isEmpty();
      List<WatchEvent> events =
          left.subList(0, Math.min(left.size(), random.nextInt(nextSub > 0 ? 0 : 1, 9)));
      long next = events.size() < left.size() ? left.get(events.size()).revision() : revision + 1;
      nextSub = (int) events.stream().filter(event -> event.revision() == next).count()
          + (next == delivered + 1 ? nextSub : 0);
      delivered = next - 1;
      listener.onUpdate(new WatchUpdate(events, delivered, events.isEmpty() ? 0 : nextSub));
    }

    void fail(Throwable cause) {
      close();
      listener.onEnd(cause);
    }

    @Override
    public void requestProgress() {
      progressWanted = true;
    }

    @Override
    public void close() {
      upstreams.remove(this);
    }

    @Override
    public long revision() {
      return delivered;
    }

    @Override
    public CompletableFuture<Long> started() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> done() {
      throw new UnsupportedOperationException();
    }
  }

  @Override
  public WatchSubscription watch(KeyRange range, WatchOptions options, WatchListener listener) {
    Upstream upstream = new Upstream(options, listener);
    upstreams.add(upstream);
    opened++;
    return new WatchSubscription(upstream, updates -> upstream.demand += updates);
  }

  @Override
  public CompletableFuture<Long> currentRevision() {
    return CompletableFuture.completedFuture(revision);
  }

  @Override
  public long newestKnownRevision() {
    return known;
  }

  @Override
  public long compactedRevision() {
    return compacted;
  }

  @Override
  public ResponseHeader header(long at) {
    throw new UnsupportedOperationException();
  }

  @Override
  public LargeMessage newLargeMessage() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void schedule(long delayMillis, Runnable task) {
    timers.add(task);
  }
}
