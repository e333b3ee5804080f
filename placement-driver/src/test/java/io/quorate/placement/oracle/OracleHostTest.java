package io.quorate.placement.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError.Code;
import io.quorate.proto.RevisionRequest;
import io.quorate.raft.LogException;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicatedLog;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Orders of events that the simulation does not reach. The test completes each call to the log. */
class OracleHostTest {
  private static final long TERM = 2;
  private static final int MAX_WAITING = 3;

  private final Queue<CompletableFuture<@Nullable Object>> proposals = new ArrayDeque<>();
  private final Queue<CompletableFuture<@Nullable Object>> confirmations = new ArrayDeque<>();
  private final List<OracleResponse> responses = new ArrayList<>();
  private final OracleHost oracle = new OracleHost(
      log(),
      () -> ClusterImage.EMPTY,
      () -> "",
      () -> 0,
      new OracleLimits(60, 20, MAX_WAITING),
      new PlacementMetrics(new SimpleMeterRegistry()));

  @SuppressWarnings("unchecked")
  private ReplicatedLog<ProposalResult> log() {
    return (ReplicatedLog<ProposalResult>) Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {ReplicatedLog.class},
        (log, method, arguments) -> {
          CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
          (method.getName().equals("propose") ? proposals : confirmations).add(result);
          return result;
        });
  }

  @BeforeEach
  void lead() {
    oracle.onLeading(TERM);
  }

  private void request() {
    oracle.handleRequests(
        responses::add, List.of(RevisionRequest.newBuilder().setCount(1).build()));
  }

  private void confirm(long term) {
    confirmations.remove().complete(new ReadPoint(term, 1));
  }

  private List<Code> codes() {
    return responses.stream().map(response -> response.getError().getCode()).toList();
  }

  /** Another leader has assigned higher revisions between the two terms. */
  @Test
  void aConfirmationOfALaterTermDoesNotOpenTheOldWindow() {
    proposals.remove().complete(null);
    request();
    confirm(TERM);
    request();
    confirm(TERM + 2);

    assertThat(codes()).containsExactly(Code.OK, Code.NOT_LEADER);
  }

  @Test
  void noRevisionIsAssignedUntilItsBoundIsCommitted() {
    proposals
        .remove()
        .completeExceptionally(new LogException(LogException.Kind.INDETERMINATE, "lost"));
    request();
    confirm(TERM);
    assertThat(codes()).isEmpty();

    proposals.remove().complete(null);
    confirm(TERM);
    assertThat(codes()).containsExactly(Code.OK);
  }

  @Test
  void requestsAboveTheLimitOfTheQueueAreRefused() {
    // The first one waits for its confirmation, outside of the queue.
    for (int i = 0; i <= MAX_WAITING; i++) {
      request();
    }
    assertThat(codes()).isEmpty();

    request();
    assertThat(codes()).containsExactly(Code.BUSY);
  }
}
