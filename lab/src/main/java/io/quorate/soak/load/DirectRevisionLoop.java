package io.quorate.soak.load;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.RevisionResponse;
import io.quorate.soak.check.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Requests revisions from every placement driver continuously, even if it is paused or not the
 * leader. It accepts every response, whatever its term. A leader that was paused and replaced finds
 * requests in its sockets when it resumes, and it must not answer them with old revisions. Owned by
 * one round. One thread sends the requests, and the event loops of its own channels handle the
 * responses.
 */
public final class DirectRevisionLoop implements AutoCloseable {
  private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ChannelFactory channels =
      new ChannelFactory(TransportConfig.defaults(), "direct-asks-io");
  private final List<Line> lines = new ArrayList<>();
  private final Queue<Op> completed = new ConcurrentLinkedQueue<>();
  private final AtomicLong numbers;
  private final Envelope envelope;
  private final RepeatedSteps steps = new RepeatedSteps();

  /**
   * Starts the requests.
   *
   * @param pause interval of the requests to each placement driver, at least 5 ms
   * @param firstNumber first request id, which distinguishes these revisions from those of puts
   */
  public DirectRevisionLoop(String pdAddresses, Duration pause, long firstNumber) {
    this.numbers = new AtomicLong(firstNumber);
    List<Endpoint> members = Endpoint.parseList(pdAddresses);
    try (PlacementClient placement =
        PlacementClient.connect(PlacementClientConfig.defaults(members, 0), channels)) {
      placement.awaitMembers().join();
      envelope = Wire.clientEnvelope(placement.clusterId(), firstNumber, StoreId.NONE);
    }
    members.forEach(member -> lines.add(new Line(member, channels.open(member))));
    Duration interval = Duration.ofNanos(Math.max(EVERY_NANOS, pause.toNanos()));
    steps.start("direct-asks", interval, iteration -> lines.forEach(Line::request));
  }

  /**
   * Stream to one placement driver. It is opened again after each failure. Only the sending thread
   * uses it, except for the responses.
   */
  private final class Line implements ClientResponseObserver<OracleRequest, OracleResponse> {
    private final Endpoint member;
    private final LoopChannel channel;
    private final Map<Long, Long> begun = new ConcurrentHashMap<>();
    private volatile long inTouch;
    private volatile @Nullable ClientCallStreamObserver<OracleRequest> stream;

    Line(Endpoint member, LoopChannel channel) {
      this.member = member;
      this.channel = channel;
    }

    void request() {
      ClientCallStreamObserver<OracleRequest> open = stream;
      if (open == null) {
        PlacementServiceGrpc.newStub(channel.channel()).oracle(this);
        return;
      }
      long id = numbers.getAndIncrement();
      begun.put(id, System.nanoTime());
      RevisionRequest request =
          RevisionRequest.newBuilder().setAskId(id).setCount((int) (id % 2)).build();
      try {
        open.onNext(
            OracleRequest.newBuilder().setEnvelope(envelope).addAsks(request).build());
      } catch (IllegalStateException ended) {
        stream = null;
      }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<OracleRequest> requests) {
      stream = requests;
    }

    @Override
    public void onNext(OracleResponse response) {
      long ended = System.nanoTime();
      if (response.getAnswersCount() > 0
          || !response.getError().getLeaderAddress().isEmpty()) {
        inTouch = ended;
      }
      boolean reported = response.getError().getCode() == PlacementError.Code.OK;
      for (RevisionResponse reply : response.getAnswersList()) {
        Long startedAt = begun.remove(reply.getAskId());
        // An error response also lists the requests that it answers.
        if (startedAt != null && reported) {
          completed.add(
              reply.getAskId() % 2 == 0
                  ? Op.current(reply.getRevision(), startedAt, ended)
                  : Op.next(reply.getAskId(), reply.getRevision(), startedAt, ended));
        }
      }
    }

    @Override
    public void onError(Throwable broken) {
      stream = null;
      begun.clear();
    }

    @Override
    public void onCompleted() {
      stream = null;
      begun.clear();
    }

    void close() {
      ClientCallStreamObserver<OracleRequest> open = stream;
      if (open != null) {
        open.cancel("the round has ended", null);
      }
      channel.close();
    }
  }

  /**
   * Returns whether the member has shown since that time that it is the leader or knows the leader.
   */
  public boolean inTouchSince(String address, long nanos) {
    return lines.stream()
        .filter(line -> line.member.equals(Endpoint.parse(address)))
        .allMatch(line -> line.inTouch >= nanos);
  }

  /**
   * Stops the requests, drops the outstanding ones, and returns the results. Adds unexpected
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
    lines.forEach(Line::close);
    channels.close();
  }
}
