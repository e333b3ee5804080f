package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class ReplicatedLogTest {
  private final CompletableFuture<ReadPoint> read = new CompletableFuture<>();

  @Test
  void eitherNameServesBoth() {
    ReplicatedLog<Void> current = new WithoutReads() {
      @Override
      public CompletableFuture<ReadPoint> readIndex() {
        return read;
      }
    };
    ReplicatedLog<Void> earlier = new WithoutReads() {
      @Override
      public CompletableFuture<ReadPoint> readBarrier() {
        return read;
      }
    };
    assertThat(current.readBarrier()).isSameAs(read);
    assertThat(earlier.readIndex()).isSameAs(read);
  }

  @Test
  void anImplementationWithNeitherFailsWithAMessage() {
    assertThat(new WithoutReads().readIndex())
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("must implement readIndex()");
  }

  private static class WithoutReads implements ReplicatedLog<Void> {
    @Override
    public GroupId group() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ReplicaId self() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Leadership leadership() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Membership membership() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long appliedIndex() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> propose(byte[] data, long expectedTerm) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Membership> change(MembershipChange change) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(ReplicaId to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void campaign() {
      throw new UnsupportedOperationException();
    }
  }
}
