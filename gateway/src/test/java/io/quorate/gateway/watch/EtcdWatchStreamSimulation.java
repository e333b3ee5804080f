package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.client.KeyValue;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchCreateRequest.FilterType;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One stream with one or many watches, while writes never pause. Watches lag, the client reads
 * slowly, memory runs out, and large revisions arrive in fragments. Each watch must receive its
 * history once, in complete revisions. A progress revision must be at least every event before it
 * and below every event after it.
 *
 * <p>Progress must be reported while writes continue. That holds on one condition: the slowest
 * watch reaches the fastest one before the hold of its events times out. A stream that is slower
 * than the writes first sends the backlog that it had at the request. Only a stream that has such a
 * backlog gets further steps, in which no hold times out.
 */
class EtcdWatchStreamSimulation {
  private static final int KEYS = 12;
  private static final int STEPS = 3000;

  /**
   * Further steps, with writes, in which even the slowest stream sends the backlog of the first.
   */
  private static final int STEPS_FOR_BACKLOG = 2 * STEPS;

  /** A stream lags if a watch has yet to send so many writes: about a tenth of all. */
  private static final int LAG_REVISIONS = 24;

  @TempDir
  Path directory;

  @Seeds(100)
  void oneWatch(long seed) {
    new Run(seed, 1).play();
  }

  @Seeds(200)
  void manyWatches(long seed) {
    new Run(seed, 5).play();
  }

  @Seeds(200)
  void equalWatches(long seed) {
    Run run = new Run(seed, 5);
    run.equal = true;
    run.play();
  }

  /** With so many watches, the stream is slower than the writes for some seeds. */
  @Seeds(200)
  void streamThatKeepsLaggingReportsProgress(long seed) {
    Run run = new Run(seed, 8);
    run.equal = true;
    run.play();
  }

  @Test
  void aWatchAboveTheLimitOfItsNamespaceIsRefused() {
    Run run = new Run(1, 2);
    run.write();
    MemoryPool watches = run.memory.pool(RequestMemory.State.ETCD_WATCHES);
    watches.add(
        watches.limit() - 5 * ServedWatch.heapBytes(WatchCreateRequest.getDefaultInstance()) / 2);
    for (int i = 0; i < 3; i++) {
      run.create();
      run.runNext(run.oracle);
    }

    assertThat(run.watches).extracting(watch -> watch.created).containsExactly(true, true, false);
    assertThat(run.refusals).singleElement().asString().contains("too many watches");
  }

  /** What the client knows of one watch. */
  private static final class ClientWatch {
    private final KeyRange range;
    private final List<String> events = new ArrayList<>();
    private boolean noDelete;
    private long start;
    private long complete;
    private boolean created;

    ClientWatch(KeyRange range, long start) {
      this.range = range;
      this.start = start;
    }
  }

  private final class Run extends ServerCallStreamObserver<Object> implements WatchBackend {
    private final Random random;
    private final int count;
    private final Spool spool = Spool.in(directory);
    private final RequestMemory memory =
        new RequestMemory(RequestMemory.LEAST_BYTES, Duration.ofHours(1), spool);
    private final List<WatchEvent> history = new ArrayList<>();
    private final List<ClientWatch> watches = new ArrayList<>();
    private final List<SdkWatch> sdkWatches = new ArrayList<>();
    private final Deque<Runnable> oracle = new ArrayDeque<>();
    private final Deque<Runnable> disk = new ArrayDeque<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<String> refusals = new ArrayList<>();

    private final EtcdWatchStream stream;
    private WatchResponse.@Nullable Builder fragments;
    private Runnable onReady = () -> {};
    private Runnable onCancel = () -> {};
    private boolean equal;
    private boolean ready = true;
    private boolean holdsTimeOut = true;
    private long revision = 1;
    private long newestSeen;
    private long lastProgress;
    private boolean progressOfAllWatches;

    Run(long seed, int count) {
      this.random = new Random(seed);
      this.count = count;

      this.stream = new EtcdWatchStream(
          this,
          new SharedWatches(this, memory, Duration.ofSeconds(1)),
          range -> CompletableFuture.completedFuture(Optional.empty()),
          memory,
          this);
    }

    void play() {
      // With these seeds other requests use all memory: updates are dropped, and large revisions go
      // to disk.
      boolean scarce = random.nextInt(3) == 0;
      List<MemoryPool> taken =
          scarce ? List.of(memory.pool(Part.WATCHES), memory.pool(Part.RANGES)) : List.of();
      taken.forEach(pool -> pool.add(pool.limit()));
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      if (watches.stream().anyMatch(this::lags)) {
        // Such a stream reports progress only if events may wait for its slowest watch.
        holdsTimeOut = false;
        for (int step = 0; step < STEPS_FOR_BACKLOG && !progressOfAllWatches; step++) {
          step();
        }
      }
      assertThat(progressOfAllWatches)
          .as("Liveness of progress while writes continue")
          .isTrue();
      setReady(true);
      requestProgress();
      for (int round = 0; round < STEPS && lastProgress < revision; round++) {
        List.copyOf(sdkWatches).forEach(SdkWatch::deliver);
        List.of(oracle, disk, timers).forEach(this::runNext);
      }
      assertThat(lastProgress).as("Liveness").isEqualTo(revision);
      for (ClientWatch watch : watches) {
        assertThat(watch.events)
            .as("CompleteOrderedOnce")
            .isEqualTo(expected(watch).stream()
                .map(event -> event.revision() + " " + event.key().toUtf8())
                .toList());
      }
      assertThat(refusals).isEmpty();
      onCancel.run();
      assertThat(memory.pool(RequestMemory.State.ETCD_WATCHES).used()).isZero();
      disk.forEach(Runnable::run);
      taken.forEach(pool -> pool.release(pool.limit()));
      assertThat(List.of(
              spool.used(),
              memory.pool(Part.WATCHES).used(),
              memory.pool(Part.RANGES).used()))
          .containsOnly(0L);
    }

    private List<WatchEvent> expected(ClientWatch watch) {
      return history.stream()
          .filter(event -> event.revision() >= watch.start && watch.range.contains(event.key()))
          .filter(event -> !watch.noDelete || event.type() == WatchEvent.Type.PUT)
          .toList();
    }

    private boolean lags(ClientWatch watch) {
      return watch.created
          && expected(watch).stream()
                  .skip(watch.events.size())
                  .map(WatchEvent::revision)
                  .distinct()
                  .count()
              > LAG_REVISIONS;
    }

    private void step() {
      act();
      if (ready && disk.isEmpty()) {
        assertThat(stream.sender().isReady()).as("NoResponseWaitsWithoutACause").isTrue();
      }
    }

    private void act() {
      int draw = random.nextInt(200);
      if (draw < 16) {
        write();
      } else if (draw < 130 && !sdkWatches.isEmpty()) {
        sdkWatches.get(random.nextInt(sdkWatches.size())).deliver();
      } else if (draw < 170) {
        runNext(disk);
      } else if (draw < 184) {
        runNext(oracle);
      } else if (draw < 193) {
        setReady(random.nextInt(4) > 0);
      } else if (draw < 197) {
        requestProgress();
      } else if (draw < 198 && holdsTimeOut) {
        runNext(timers);
      } else if (watches.size() < count) {
        create();
      }
    }

    private void runNext(Deque<Runnable> tasks) {
      if (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    private void setReady(boolean now) {
      ready = now;
      if (ready) {
        onReady.run();
      }
    }

    private void write() {
      revision += 1 + random.nextInt(2);
      int first = random.nextInt(KEYS);
      int keys = random.nextInt(8) == 0 ? KEYS : 1;
      for (int i = 0; i < keys; i++) {
        KeyValue kv = new KeyValue(key((first + i) % KEYS), Bytes.EMPTY, revision, revision, 1, 0);
        history.add(new WatchEvent(
            i < KEYS / 2 ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE, kv, Optional.empty()));
      }
    }

    private static Bytes key(int number) {
      return Bytes.utf8(String.valueOf((char) ('a' + number)));
    }

    private void create() {
      int first = random.nextInt(KEYS);
      KeyRange range = equal
          ? KeyRange.of(key(0), key(KEYS))
          : KeyRange.of(key(first), key(first + 1 + random.nextInt(KEYS)));
      ClientWatch watch =
          new ClientWatch(range, random.nextBoolean() ? 0 : 1 + random.nextLong(revision));
      watch.noDelete = equal && random.nextBoolean();
      watches.add(watch);
      stream.onNext(WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder()
              .setWatchId(watches.size())
              .setKey(range.start().toByteString())
              .setRangeEnd(range.end().toByteString())
              .setStartRevision(watch.start)
              .addAllFilters(watch.noDelete ? List.of(FilterType.NODELETE) : List.of())
              .setFragment(random.nextBoolean())
              .setProgressNotify(random.nextBoolean()))
          .build());
    }

    private void requestProgress() {
      stream.onNext(WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build());
    }

    // ---------------------------------------------------------------- the client

    @Override
    public void onNext(Object message) {
      WatchResponse response =
          message instanceof LargeMessage large ? read(large) : (WatchResponse) message;
      if (fragments != null) {
        assertThat(response.getWatchId())
            .as("FragmentsAreContiguous")
            .isEqualTo(fragments.getWatchId());
        response = fragments
            .addAllEvents(response.getEventsList())
            .setFragment(response.getFragment())
            .build();
      }
      fragments = response.getFragment() ? response.toBuilder() : null;
      if (fragments == null) {
        receive(response, response.getHeader().getRevision());
      }
    }

    private static WatchResponse read(LargeMessage large) {
      try (large) {
        WatchResponse.Builder whole = WatchResponse.newBuilder();
        while (large.hasNext()) {
          whole.mergeFrom(large.nextBytes());
        }
        return whole.build();
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    private void receive(WatchResponse response, long header) {
      if (response.getCanceled()) {
        refusals.add(response.getCancelReason());
        return;
      }
      assertThat(header).isBetween(1L, revision);
      if (response.getWatchId() == -1) {
        assertThat(header).as("ProgressNeverGoesBack").isGreaterThanOrEqualTo(newestSeen);
        watches.stream().filter(watch -> watch.created).forEach(watch -> watch.complete = header);
        lastProgress = header;
        progressOfAllWatches |= watches.stream().filter(watch -> watch.created).count() == count;
      } else {
        ClientWatch watch = watches.get((int) response.getWatchId() - 1);
        if (response.getCreated()) {
          watch.created = true;
          watch.start = watch.start == 0 ? header + 1 : watch.start;
        } else {
          for (Event event : response.getEventsList()) {
            assertThat(event.getKv().getModRevision())
                .as("EventsAboveProgress, WholeRevisions")
                .isGreaterThan(watch.complete);
            watch.events.add(
                event.getKv().getModRevision() + " " + event.getKv().getKey().toStringUtf8());
          }
          assertThat(header)
              .as("ProgressOfWatchNeverGoesBack")
              .isGreaterThanOrEqualTo(watch.complete);
          watch.complete = header;
        }
      }
      newestSeen = Math.max(newestSeen, header);
    }

    @Override
    public void onError(Throwable failure) {
      throw new AssertionError(failure);
    }

    @Override
    public void onCompleted() {
      throw new AssertionError("the stream was completed");
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      onReady = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      onCancel = handler;
    }

    @Override
    public void setOnCloseHandler(Runnable handler) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setCompression(String name) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int messages) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    // ---------------------------------------------------------------- the cluster

    @Override
    public WatchSubscription watch(KeyRange range, WatchOptions options, WatchListener listener) {
      SdkWatch watch = new SdkWatch(range, options.start(), listener);
      sdkWatches.add(watch);
      return new WatchSubscription(watch, updates -> watch.demand += updates);
    }

    @Override
    public CompletableFuture<Long> currentRevision() {
      long now = revision;
      CompletableFuture<Long> response = new CompletableFuture<>();
      oracle.add(() -> response.complete(now));
      return response;
    }

    @Override
    public long newestKnownRevision() {
      return revision;
    }

    @Override
    public long compactedRevision() {
      return 0;
    }

    @Override
    public ResponseHeader header(long at) {
      return ResponseHeader.newBuilder().setRevision(at).build();
    }

    @Override
    public LargeMessage newLargeMessage() {
      return new LargeMessage(memory, task -> {
        // A task can be complete before its caller adds the next step.
        if (disk.isEmpty() && random.nextBoolean()) {
          task.run();
        } else {
          disk.add(task);
        }
      });
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
      timers.add(task);
    }

    /** Delivers a few events at a time, also parts of a revision, and progress only on request. */
    private final class SdkWatch implements Watch {
      private final KeyRange range;
      private final WatchListener listener;
      private long delivered;
      private int nextSub;
      private long demand = 1;
      private boolean progressWanted;

      SdkWatch(KeyRange range, long start, WatchListener listener) {
        this.range = range;
        this.listener = listener;
        this.delivered = start - 1;
      }

      void deliver() {
        if (demand == 0) {
          return;
        }
        int first = history.size();
        while (first > 0 && history.get(first - 1).revision() > delivered) {
          first--;
        }
        List<WatchEvent> left = history.subList(first, history.size()).stream()
            .filter(event -> range.contains(event.key()))
            .skip(nextSub)
            .toList();
        if (left.isEmpty() && !progressWanted) {
          return;
        }
        demand--;
        progressWanted &= !left.isEmpty();
        List<WatchEvent> events = left.subList(0, Math.min(left.size(), 1 + random.nextInt(8)));
        long next = events.size() < left.size() ? left.get(events.size()).revision() : revision + 1;
        int ofNext =
            (int) events.stream().filter(event -> event.revision() == next).count();
        nextSub = ofNext + (next == delivered + 1 ? nextSub : 0);
        delivered = next - 1;
        listener.onUpdate(new WatchUpdate(events, delivered, nextSub));
      }

      @Override
      public void requestProgress() {
        progressWanted = true;
      }

      @Override
      public void close() {
        demand = 0;
        sdkWatches.remove(this);
      }

      @Override
      public long revision() {
        return delivered;
      }

      @Override
      public CompletableFuture<Long> started() {
        throw new AssertionError("the stream knows the start");
      }

      @Override
      public CompletableFuture<Void> done() {
        throw new AssertionError("the stream uses its listener");
      }
    }
  }
}
