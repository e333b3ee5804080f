package io.quorate.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.memory.MemoryPool;
import io.quorate.raft.LogException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ProposalsTest {
  private final RaftMetrics metrics = new RaftMetrics(new SimpleMeterRegistry(), Map.of());
  private final MemoryPool entries = new MemoryPool("entries", 10, Duration.ZERO);
  private final AtomicInteger inHost = new AtomicInteger();
  private final Proposals proposals = new Proposals(2, entries, inHost, metrics);

  @Test
  void theHostCountsThePendingProposalsOfAllGroups() {
    Proposals other = new Proposals(1, entries, inHost, metrics);
    Proposal<String> own = proposals.<String>begin(1).orElseThrow();
    assertThat(other.begin(1)).isPresent();
    assertThat(other.begin(1)).isEmpty();
    assertThat(proposals.pendingInHost()).isEqualTo(2);
    own.applied("once");
    own.applied("again");
    other.end("stopped");
    assertThat(proposals.pendingInHost()).isZero();
  }

  @Test
  void stopCompletesPendingRequests() {
    Proposal<String> owed = proposals.<String>begin(1).orElseThrow();
    proposals.end("stopped");
    assertIndeterminate(owed);
  }

  @Test
  void proposalRacingWithStopIsCompletedByItsProposer() {
    proposals.end("stopped");
    Proposal<String> late = proposals.<String>begin(1).orElseThrow();
    assertThat(late.response()).isNotDone();
    proposals.handed(late, "stopped");
    assertIndeterminate(late);
  }

  @Test
  void firstResultWins() {
    Proposal<String> done = proposals.<String>begin(1).orElseThrow();
    done.applied("yes");
    done.run(new Status(RaftError.ENODESHUTDOWN, "going"));
    proposals.end("stopped");
    assertThat(done.response()).isCompletedWithValue("yes");
  }

  @Test
  void slotIsReleasedOnceDespiteSeveralResponses() {
    Proposal<String> first = proposals.<String>begin(1).orElseThrow();
    assertThat(proposals.<String>begin(1)).isPresent();
    assertThat(proposals.begin(1)).isEmpty();
    first.applied("yes");
    first.applied("again");
    assertThat(proposals.begin(1)).isPresent();
    assertThat(proposals.begin(1)).isEmpty();
  }

  @Test
  void bytesOfOpenProposalsAreLimitedForAllGroups() {
    Proposals others = new Proposals(2, entries, inHost, metrics);
    Proposal<String> large = others.<String>begin(8).orElseThrow();
    assertThat(proposals.begin(3)).isEmpty();
    assertThat(proposals.begin(2)).isPresent();
    large.applied("yes");
    assertThat(proposals.begin(8)).isPresent();
    others.end("stopped");
    proposals.end("stopped");
    assertThat(entries.used()).isZero();
  }

  private static void assertIndeterminate(Proposal<String> proposal) {
    assertThatThrownBy(() -> proposal.response().join())
        .cause()
        .isInstanceOfSatisfying(
            LogException.class,
            e -> assertThat(e.kind()).isEqualTo(LogException.Kind.INDETERMINATE));
  }
}
