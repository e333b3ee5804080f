package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.storage.FeatureLevels;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.TestStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Transfers snapshots through a replica's state machine, as a server does. */
public final class SnapshotTransfers {
  private SnapshotTransfers() {}

  /** Creates a replica from the snapshot on a store that has none of its region. */
  public static RegionStore fill(TestStore to, RangeSnapshot pinned) throws Exception {
    RegionDescriptor region = SnapshotInstaller.descriptor(pinned.description());
    to.store().recordState(region.id(), region.peers().get(0).replica(), ReplicaRecord.State.EMPTY);
    return transfer(to, Optional.empty(), pinned);
  }

  /**
   * Replaces the data of a replica by the current state of its region on the store {@code from}.
   */
  public static void replace(TestStore from, TestStore to, RegionStore replica) throws Exception {
    try (RangeSnapshot pinned =
        RangeSnapshot.of(from.store(), replica.descriptor().id())) {
      transfer(to, Optional.of(replica), pinned);
    }
  }

  private static RegionStore transfer(
      TestStore to, Optional<RegionStore> replica, RangeSnapshot pinned) throws Exception {
    RegionDescriptor region = SnapshotInstaller.descriptor(pinned.description());
    Peer self = region.peers().get(0);
    ReplicaStateMachine machine = new ReplicaStateMachine(
        ReplicaLifecycleTest.shared(to, new ReplicaLifecycleTest.Deaf()),
        region.id(),
        new ReplicaId(self.store().value(), self.replica()),
        replica);
    install(to, machine, pinned);
    return machine.inner().orElseThrow().store();
  }

  /**
   * Downloads and installs a snapshot. It comes as files if the store's feature level allows a
   * sender that knows no chunks.
   */
  static void install(TestStore to, ReplicaStateMachine machine, RangeSnapshot pinned)
      throws Exception {
    if (to.featureLevel() >= FeatureLevels.CHUNKED_SNAPSHOTS) {
      download(to, machine, pinned).install(pinned.index(), pinned.term(), batch -> {});
    } else {
      Path files = accept(to, machine, pinned);
      pinned.write(files);
      machine.install(files, pinned.index(), pinned.term(), pinned.description(), batch -> {});
    }
  }

  /** Downloads all chunks of a snapshot, but does not install it. */
  static ChunkedSnapshots.Receiver download(
      TestStore to, ReplicaStateMachine machine, RangeSnapshot pinned) throws IOException {
    try (ChunkedSnapshots.Receiver receiver =
        machine.receive(accept(to, machine, pinned), pinned.description())) {
      ChunkedSnapshots.Source chunks = TestStore.smallChunks(pinned);
      for (Optional<byte[]> next = chunks.next(); next.isPresent(); next = chunks.next()) {
        receiver.accept(next.get());
      }
      receiver.finish();
      return receiver;
    }
  }

  private static Path accept(TestStore to, ReplicaStateMachine machine, RangeSnapshot pinned)
      throws IOException {
    assertThat(machine.refusal(pinned.description())).isEmpty();
    return Files.createTempDirectory(to.database().directory(), "snapshot");
  }
}
