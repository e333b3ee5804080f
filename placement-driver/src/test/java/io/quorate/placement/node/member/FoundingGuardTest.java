package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.proto.Envelope;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.RaftFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FoundingGuardTest {
  private static final long OWN_GROUP = 7;

  private final List<String> refusals = new ArrayList<>();
  private long now;
  private final FoundingGuard guard =
      new FoundingGuard(FoundingGuard.DELAY, () -> now, refusals::add);

  @Test
  void ownMembersNewStoresAndClientsDoNotPreventANewCluster() {
    now += FoundingGuard.DELAY.toNanos();
    assertThat(guard.permitsFounding()).isFalse();
    guard.onListening(() -> CompletableFuture.completedFuture(true));
    guard.inspect(RaftFrame.newBuilder().setEnvelope(envelope(OWN_GROUP, 2)).build(), OWN_GROUP);
    guard.inspect(JoinStoreRequest.newBuilder().setEnvelope(envelope(0, 0)).build(), OWN_GROUP);
    guard.inspect(MembersRequest.newBuilder().setEnvelope(envelope(0xabc, 0)).build(), OWN_GROUP);
    assertThat(guard.permitsFounding()).isFalse();

    now += FoundingGuard.DELAY.toNanos();

    assertThat(guard.permitsFounding()).isTrue();
    assertThat(refusals).isEmpty();
  }

  @Test
  void aMemberOfAnotherGroupStopsThePd() {
    guard.inspect(RaftFrame.newBuilder().setEnvelope(envelope(0xabc, 2)).build(), OWN_GROUP);
    assertRefused("has voted before: member 2");
  }

  @Test
  void aStoreOfAnExistingClusterStopsThePd() {
    guard.inspect(JoinStoreRequest.newBuilder().setEnvelope(envelope(0xabc, 3)).build(), OWN_GROUP);
    assertRefused("store 3 of the existing cluster abc");
  }

  @Test
  void onlyRaftAndCallsToPdCountAtAnIdlePort() {
    guard.ofIdlePort().newServerStreamTracer("quorate.ServerDiscovery/Describe", new Metadata());
    assertThat(guard.permitsFounding()).isFalse();
    assertThat(refusals).isEmpty();

    guard.ofIdlePort().newServerStreamTracer("quorate.RaftTransport/Stream", new Metadata());
    assertRefused("a store or a PD member");
  }

  @Test
  void theDelayStartsWhenThePdServesCalls() {
    List<CompletableFuture<Boolean>> calls = List.of(
        CompletableFuture.failedFuture(Status.DEADLINE_EXCEEDED.asException()),
        new CompletableFuture<>());
    guard.onListening(calls.iterator()::next);
    now += 10 * FoundingGuard.DELAY.toNanos();
    assertThat(guard.permitsFounding()).isFalse();

    calls.get(1).complete(true);
    assertThat(guard.permitsFounding()).isFalse();
    now += FoundingGuard.DELAY.toNanos();
    assertThat(guard.permitsFounding()).isTrue();
  }

  @Test
  void aPdThatCannotReachItselfCreatesItsCluster() {
    guard.onListening(() -> CompletableFuture.failedFuture(Status.DEADLINE_EXCEEDED.asException()));
    now += FoundingGuard.DELAY.toNanos();

    assertThat(guard.permitsFounding()).isTrue();
  }

  private void assertRefused(String reason) {
    guard.onListening(() -> CompletableFuture.completedFuture(true));
    now += FoundingGuard.DELAY.toNanos();
    assertThat(guard.permitsFounding()).isFalse();
    assertThat(refusals).singleElement().asString().contains(reason);
  }

  private static Envelope envelope(long cluster, long from) {
    return Envelope.newBuilder().setClusterId(cluster).setFromStore(from).build();
  }
}
