package io.quorate.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.LeaseResponse;
import io.quorate.proto.LeaseTimeToLiveResponse;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class LeaseRevocationTest {
  private static final long ID = 7;
  private final RuntimeException unknown = new OutcomeUnknownException("no response");
  private final RuntimeException denied =
      new RefusedException(RefusalCode.PERMISSION_DENIED, "denied");
  private static final Response REVOKED =
      Response.newBuilder().setLease(LeaseResponse.getDefaultInstance()).build();

  /** Responses and exceptions, in the order of the requests. */
  private final Deque<Object> script = new ArrayDeque<>();

  private final List<Long> revokedGrants = new ArrayList<>();

  private final LeaseClient leases = new LeaseClient(new LeaseCalls() {
    @Override
    public <T> CompletableFuture<T> call(LeaseCall<T> call, Duration timeout) {
      Request.Builder request = Request.newBuilder();
      call.fill().accept(request);
      if (request.hasLeaseRevoke()) {
        revokedGrants.add(request.getLeaseRevoke().getGrantRevision());
      }
      Object next = script.removeFirst();
      return next instanceof Response response
          ? CompletableFuture.completedFuture(call.result().apply(response))
          : CompletableFuture.failedFuture((Throwable) next);
    }

    @Override
    public CompletableFuture<List<KeyRange>> parts(KeyRange range, Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Object regionOf(Bytes key) {
      return 1;
    }

    @Override
    public Duration timeout() {
      return Duration.ofHours(1);
    }

    @Override
    public ScheduledExecutorService timers() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Executor callbacks() {
      return Runnable::run;
    }
  });

  private static Response grantedAt(long revision) {
    return Response.newBuilder()
        .setLeaseTimeToLive(LeaseTimeToLiveResponse.newBuilder().setGrantRevision(revision))
        .build();
  }

  private void revoke(Object... responses) {
    script.addAll(List.of(responses));
    leases.revoke(ID).join();
  }

  @Test
  void everyAttemptNamesTheGrant() {
    revoke(grantedAt(5), unknown, unknown, REVOKED);
    assertThat(revokedGrants).containsExactly(5L, 5L, 5L);
  }

  @Test
  void responseWithoutAGrantRevokesNothing() {
    assertThatThrownBy(() -> revoke(grantedAt(0))).hasCauseInstanceOf(RefusedException.class);
    assertThat(revokedGrants).isEmpty();
  }

  @Test
  void aRepetitionThatFindsNoLeaseHasSucceeded() {
    revoke(grantedAt(5), unknown, RefusedException.leaseNotFound());
    assertThat(script).isEmpty();
  }

  @Test
  void anyOtherFailureOfARepetitionLeavesTheOutcomeUnknown() {
    for (Object failure : List.of(denied, new UnavailableException("no leader"))) {
      assertThatThrownBy(() -> revoke(grantedAt(5), unknown, failure))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(() -> revoke(grantedAt(5), unknown, unknown, failure))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
    }
  }

  @Test
  void theRefusalOfTheFirstAttemptIsFinal() {
    assertThatThrownBy(() -> revoke(grantedAt(5), denied)).hasCause(denied);
  }
}
