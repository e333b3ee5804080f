package io.quorate.raft.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InstallGateTest {
  private static final long SECOND = 1_000_000_000L;

  private final Set<Long> refusing = new HashSet<>();
  private final InstallGate gate = new InstallGate(refusing::contains);
  private final Runnable open = gate.admit(offer(1, 7, 100), 0).orElseThrow();
  private final Download download = gate.download();

  private static InstallSnapshotRequest offer(long store, long number, long index) {
    return InstallSnapshotRequest.newBuilder()
        .setUri(new SnapshotAddress(store, number).uri())
        .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1))
        .buildPartial();
  }

  @Test
  void onlyANewerSnapshotOfTheLeaderEndsTheDownload() {
    refusing.add(1L);
    assertThat(gate.admitsAppend(1, 100 * SECOND)).isFalse();
    assertThat(gate.admit(offer(1, 7, 100), 200 * SECOND)).isEmpty();
    assertThat(gate.admit(offer(1, 0, 101), 200 * SECOND)).isEmpty();
    download.requireActive();

    assertThat(gate.admit(offer(1, 8, 101), 200 * SECOND)).isEmpty();

    assertThatThrownBy(download::requireActive).hasMessageContaining("newer snapshot");
    open.run();
    assertThat(gate.admit(offer(1, 8, 101), 200 * SECOND)).isPresent();
    open.run();
    assertThat(gate.isClosed()).as("for the second download").isTrue();
  }

  @Test
  void anotherLeaderWaitsForASilentSenderAsLongAsTheDownloadHasTaken() {
    download.onStored(1, 20 * SECOND);
    gate.admitsAppend(2, 30 * SECOND);
    gate.admitsAppend(2, 50 * SECOND);
    download.requireActive();

    gate.admitsAppend(2, 51 * SECOND);

    assertThatThrownBy(download::requireActive).hasMessageContaining("sends nothing");
  }

  @Test
  void anotherLeaderDoesNotWaitForADeadSender() {
    download.onStored(1, 20 * SECOND);
    refusing.add(1L);

    gate.admitsAppend(2, 20 * SECOND);

    assertThatThrownBy(download::requireActive).hasMessageContaining("sends nothing");
  }

  @Test
  void anotherLeaderDoesNotWaitForADownloadWithoutData() {
    gate.admitsAppend(2, 0);

    assertThatThrownBy(download::requireActive).hasMessageContaining("sends nothing");
  }

  @Test
  void laterOffersAreAdmittedAfterACancellationButNotAfterAStop() {
    gate.cancelUnlessFrom(Optional.of(1L));
    download.requireActive();
    gate.cancelUnlessFrom(Optional.empty());
    assertThatThrownBy(download::awaitRetry).hasMessageContaining("no longer leads");
    open.run();
    gate.admit(offer(2, 1, 90), 0).orElseThrow().run();

    gate.stop();

    assertThat(gate.admit(offer(2, 1, 90), 0)).isEmpty();
  }

  @Test
  void slowDiskIsNoSilence() {
    download.onPiece();
    gate.admitsAppend(2, 0);
    gate.admitsAppend(2, 100 * SECOND);

    download.requireActive();
  }
}
