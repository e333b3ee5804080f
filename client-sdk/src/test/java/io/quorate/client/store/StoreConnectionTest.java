package io.quorate.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.retry.Failure;
import io.quorate.client.sim.SimCluster;
import io.quorate.client.sim.SimStore;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.concurrent.Futures;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.Envelope;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the stream to one store without the rest of the client. */
class StoreConnectionTest {
  private static final int CHAIN = 200;
  private static final int CHAINS = 40;
  private static final int AT_OTHER_STORE = 1;

  /** Shorter than the deadline of a request. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Request that sends the next one directly when it receives its response, on the event loop. */
  private static final class Chained extends StoreCall {
    private final StoreConnection connection;
    private final int left;
    private final CompletableFuture<String> end;

    Chained(StoreConnection connection, int left, CompletableFuture<String> end) {
      this.connection = connection;
      this.left = left;
      this.end = end;
      setAttemptDeadlineNanos(System.nanoTime() + TimeUnit.SECONDS.toNanos(20));
    }

    @Override
    protected Request.Builder request(long nowNanos) {
      return Request.newBuilder();
    }

    @Override
    protected boolean isGet() {
      return true;
    }

    @Override
    protected int sizeBytes() {
      return 1;
    }

    @Override
    protected void onResponse(Response response, Deliveries deliveries) {
      if (left == 0) {
        end.complete("answered");
      } else {
        connection.submit(new Chained(connection, left - 1, end));
      }
    }

    @Override
    protected void failed(Failure failure, Deliveries deliveries) {
      end.complete(left + " left: " + failure);
    }
  }

  private final SimCluster cluster = new SimCluster(1);
  private final SimStore store = cluster.store(1);
  private final ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "test-io");
  private final ScheduledExecutorService loop = channels.loop();
  private final ClientLoad load = new ClientLoad();

  @BeforeEach
  void useAnotherStore() {
    load.inFlight(SendLane.GET).set(AT_OTHER_STORE);
  }

  @AfterEach
  void stop() {
    channels.close();
    cluster.close();
  }

  @Test
  void slotIsFreedWhenItsResponseArrives() {
    sendsAll(1, 1);
  }

  @Test
  void getsThatWaitForOthersAreSentInTheEnd() {
    store.reportBusy();
    sendsAll(CHAINS, CHAINS);
  }

  @Test
  void getsForABusyStoreShareOneMessage() {
    try (StoreConnection connection = connectWithPendingGets(Duration.ofHours(1))) {
      int before = store.batches();
      List<CompletableFuture<String>> ends = new ArrayList<>();
      for (int i = 0; i < SendPolicy.MANY + AT_OTHER_STORE; i++) {
        ends.add(submit(connection, 0));
        // The loop has now seen this get alone.
        assertThat(loop.submit(() -> {})).succeedsWithin(TIMEOUT);
      }
      ends.forEach(end -> assertThat(end).succeedsWithin(TIMEOUT).isEqualTo("answered"));
      assertThat(store.batches()).isEqualTo(before + 1);
    }
  }

  @Test
  void aDelayEndsWithoutAnyResponse() {
    try (StoreConnection connection = connectWithPendingGets(Duration.ofMillis(20))) {
      assertThat(submit(connection, 0)).succeedsWithin(TIMEOUT).isEqualTo("answered");
    }
  }

  @Test
  void requestsOfABrokenStreamNoLongerCountAsInFlight() {
    try (StoreConnection connection = connectWithPendingGets(Duration.ofHours(1))) {
      assertThat(load.inFlight(SendLane.GET)).hasValue(SendPolicy.MANY + AT_OTHER_STORE);
      CompletableFuture<String> delayed = submit(connection, 0);
      store.breakStreams();
      assertThat(delayed).succeedsWithin(TIMEOUT).asString().contains("sent=false");
      // The loop fails the sent requests after the waiting ones.
      assertThat(loop.submit(() -> {})).succeedsWithin(TIMEOUT);
      assertThat(load.inFlight(SendLane.GET)).hasValue(AT_OTHER_STORE);
    }
  }

  /**
   * Returns a connection to a busy store that has {@link SendPolicy#MANY} gets in flight and
   * responds to later ones.
   */
  private StoreConnection connectWithPendingGets(Duration delay) {
    StoreConnection connection = connect(StoreLimits.defaults().withDelays(delay, delay));
    store.reportBusy();
    store.fault(
        request -> request.getRequestId() <= SendPolicy.MANY ? SimStore.Outcome.SWALLOW : null);
    for (int i = 0; i < SendPolicy.MANY; i++) {
      Futures.ignore(submit(connection, 0));
    }
    assertThat(submit(connection, 0)).succeedsWithin(TIMEOUT).isEqualTo("answered");
    return connection;
  }

  /** Sends chains of gets, of which each one follows the response of the one before. */
  private void sendsAll(int chains, int maxInFlight) {
    try (StoreConnection connection =
        connect(StoreLimits.defaults().withMaxInFlight(maxInFlight))) {
      List<CompletableFuture<String>> ends = new ArrayList<>();
      for (int i = 0; i < chains; i++) {
        ends.add(submit(connection, CHAIN + i));
      }
      ends.forEach(
          end -> assertThat(end).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("answered"));
      assertThat(connection.outstanding()).isZero();
      assertThat(load.inFlight(SendLane.GET)).hasValue(AT_OTHER_STORE);
    }
  }

  private static CompletableFuture<String> submit(StoreConnection connection, int following) {
    CompletableFuture<String> end = new CompletableFuture<>();
    connection.submit(new Chained(connection, following, end));
    return end;
  }

  private StoreConnection connect(StoreLimits limits) {
    String address = "127.0.0.1:" + store.port();
    return new StoreConnection(
        new StoreDescriptor(
            new StoreId(1), 1, address, address, Map.of(), StoreDescriptor.State.UP),
        channels.open(Endpoint.parse(address), loop),
        Envelope.getDefaultInstance(),
        // The first connection of a JVM can take seconds on a loaded machine.
        new StoreLimits(
            limits.maxInFlight(),
            limits.maxBatchRequests(),
            limits.maxBatchBytes(),
            TIMEOUT,
            limits.reconnectPause(),
            limits.maxGetDelay(),
            limits.maxPutDelay()),
        Runnable::run,
        load,
        LeaderSearch.NONE);
  }
}
