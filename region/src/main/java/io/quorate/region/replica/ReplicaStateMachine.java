package io.quorate.region.replica;

import io.quorate.admission.BackgroundBudget;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.BatchingStateMachine;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.command.EntryResult;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.DirectInstall;
import io.quorate.region.storage.IncomingSnapshot;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SnapshotInstaller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * The state machine of one replica's log. Passes entries to the region's state machine, or waits
 * for a snapshot while the replica is empty. Runs on the log's apply thread, except for the methods
 * about snapshots.
 */
final class ReplicaStateMachine implements BatchingStateMachine<EntryResult>, ChunkedSnapshots {
  /**
   * Callbacks, called on the apply thread; {@link #onCorruption} also on reader threads. Must be
   * short.
   */
  interface LifecycleListener {
    /** Called when a snapshot has filled an empty replica. */
    void filled(ReplicaStateMachine machine);

    /** Called when the replica has applied its own removal. */
    void removed(ReplicaStateMachine machine, long membership);

    /** Called when the log has stopped permanently. */
    void failed(ReplicaStateMachine machine);

    /** Called when the replica has failed although its log still runs. */
    void broken(ReplicaStateMachine machine);

    /** Called when the replica's data differs from its leader's. */
    void onCorruption(ReplicaStateMachine machine, String reason);
  }

  /** Resources that all replicas of a store share. */
  record Shared(
      SharedStore store,
      RangeClaims claims,
      SnapshotInstaller install,
      RegionStateMachine.Parts parts,
      BackgroundBudget background,
      LifecycleListener lifecycleListener) {}

  private final Shared shared;
  private final RegionId region;
  private final ReplicaId self;
  private volatile @Nullable RegionStateMachine inner;
  private volatile boolean installFailed;

  /** The last installation that began with its download. It may have ended. */
  private volatile @Nullable DirectInstall direct;

  ReplicaStateMachine(Shared shared, RegionId region, ReplicaId self, Optional<RegionStore> whole) {
    this.shared = shared;
    this.region = region;
    this.self = self;
    whole.ifPresent(store -> inner = machine(store));
  }

  private RegionStateMachine machine(RegionStore store) {
    RegionStateMachine created = new RegionStateMachine(store, shared.parts());
    created.setCorruptionListener(reason -> shared.lifecycleListener().onCorruption(this, reason));
    created.onBroken(() -> shared.lifecycleListener().broken(this));
    return created;
  }

  /** Returns whether the last received snapshot could not be installed. */
  boolean installFailed() {
    return installFailed;
  }

  RegionId region() {
    return region;
  }

  ReplicaId self() {
    return self;
  }

  /** Returns the region's state machine; empty while the replica has no data. */
  Optional<RegionStateMachine> inner() {
    return Optional.ofNullable(inner);
  }

  @Override
  public long appliedIndex() {
    RegionStateMachine machine = inner;
    return machine == null ? 0 : machine.appliedIndex();
  }

  @Override
  public List<EntryResult> apply(List<LogEntry> entries) {
    RegionStateMachine machine = inner;
    if (machine == null) {
      throw new IllegalStateException(
          "region " + region + " has no data on this store and cannot apply log entry "
              + entries.get(0).index());
    }
    try {
      return machine.apply(entries);
    } catch (IllegalStateException e) {
      if (hasLostItsNeighbour(machine.store())) {
        // Every restart would fail at the same commit. Release 0.7 could leave this state.
        onLogDamaged(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private boolean hasLostItsNeighbour(RegionStore left) {
    return left.mergeState()
        .pending()
        .map(merge -> merge.right().id())
        .filter(right ->
            !shared.store().has(right) && shared.store().tombstone(right).isPresent())
        .isPresent();
  }

  @Override
  public Optional<Prepared<EntryResult>> prepare(List<LogEntry> entries) {
    return inner().flatMap(machine -> machine.prepare(entries));
  }

  @Override
  public void onMembership(long index, long term, Membership membership) {
    follow(membership, machine -> machine.onMembership(index, term, membership));
  }

  @Override
  public void onRecovered(LogEntry entry, Membership membership) {
    follow(membership, machine -> machine.onRecovered(entry, membership));
  }

  private void follow(Membership membership, Consumer<RegionStateMachine> write) {
    RegionStateMachine machine = inner;
    if (machine == null) {
      return;
    }
    boolean leaves = isIn(machine.descriptor())
        && !membership.voters().contains(self)
        && !membership.learners().contains(self);
    if (leaves) {
      // Write this before the descriptor changes. After a crash in between, the replica would look
      // like one that is yet to be added.
      machine.store().whileAlive(() -> shared.store().recordRemoval(region, self.replica()));
    }
    write.accept(machine);
    if (leaves) {
      shared.lifecycleListener().removed(this, machine.descriptor().epoch().membership());
    }
  }

  private boolean isIn(RegionDescriptor descriptor) {
    return replicas(descriptor).contains(self.replica());
  }

  private static Set<Long> replicas(RegionDescriptor descriptor) {
    return descriptor.peers().stream().map(Peer::replica).collect(Collectors.toSet());
  }

  @Override
  public void onLeading(long term) {
    RegionStateMachine machine = inner;
    if (machine != null) {
      machine.onLeading(term);
    }
  }

  @Override
  public void onLeadershipLost(long term) {
    RegionStateMachine machine = inner;
    if (machine != null) {
      machine.onLeadershipLost(term);
    }
  }

  @Override
  public void onFailure(String reason) {
    RegionStateMachine machine = inner;
    if (machine != null) {
      machine.onFailure(reason);
    }
    shared.lifecycleListener().failed(this);
  }

  /**
   * Replaces the replica like one with corrupt data, since the other replicas have the same log.
   * Without a majority of other replicas it could not be replaced. Then it only stops. A restart
   * may still serve its data, since applied entries do not need the log.
   */
  @Override
  public void onLogDamaged(String reason) {
    RegionStateMachine machine = inner;
    if (machine != null && hasMajorityWithoutSelf(machine.descriptor())) {
      machine.onCorruption(reason);
    } else {
      onFailure(reason);
    }
  }

  private boolean hasMajorityWithoutSelf(RegionDescriptor region) {
    List<Peer> voters =
        region.peers().stream().filter(peer -> peer.role() == PeerRole.VOTER).toList();
    long others =
        voters.stream().filter(peer -> peer.replica() != self.replica()).count();
    return others > voters.size() / 2;
  }

  // ------------------------------------------------------------------ snapshots

  @Override
  public long estimatedBytes() {
    RegionStateMachine filled = inner;
    return filled == null ? 0 : filled.store().approximateBytes();
  }

  @Override
  public Pinned pin() {
    return RangeSnapshot.of(shared.store(), region, shared.background());
  }

  /**
   * After a split the receiver may already have the new region, and then refuses the old range for
   * ever.
   */
  @Override
  public boolean suffices(byte[] description) {
    RegionStateMachine machine = inner;
    if (machine == null) {
      return false;
    }
    RegionDescriptor then = SnapshotInstaller.descriptor(description);
    RegionDescriptor now = machine.descriptor();
    return replicas(then).containsAll(replicas(now)) && now.range().contains(then.range());
  }

  /*
   * A replica may only install a state that lists it as a member. The commit of a merge combines replicas on the same
   * store. So only stores that have confirmed the frozen right region can apply it. A member of a state has confirmed
   * all merges that are committed after it. A replica that was added later must start with a state that includes them.
   */
  @Override
  public Optional<String> refusal(byte[] description) {
    // jraft may drop a complete download without a call.
    discardDownload();
    RegionDescriptor incoming = SnapshotInstaller.descriptor(description);
    if (!incoming.id().equals(region)) {
      return Optional.of("region " + region + " received a snapshot of " + incoming);
    }
    if (!isIn(incoming)) {
      return Optional.of("r" + self.replica() + " is not yet a member in " + incoming + "; retry");
    }
    Optional<String> taken =
        shared.claims().claim(region, incoming.range(), SnapshotInstaller.merges(description));
    // After the claim: it succeeds only once the parent has applied its split.
    if (taken.isEmpty() && inner == null && shared.store().has(region)) {
      shared.claims().release(region);
      return Optional.of("a split has filled r" + self.replica() + ", which restarts; retry");
    }
    return taken;
  }

  @Override
  public void abandon() {
    discardDownload();
    shared.claims().release(region);
  }

  private void discardDownload() {
    Optional.ofNullable(direct).ifPresent(DirectInstall::discard);
  }

  /** Called when the log has stopped. No download of this replica writes afterwards. */
  void stopDownload() {
    Optional.ofNullable(direct).ifPresent(DirectInstall::stop);
  }

  /**
   * Data that the snapshot replaces must stay valid until the download is complete: the sender may
   * fail. So only a download into an unused range writes to the database.
   */
  @Override
  public Receiver receive(Path files, byte[] description) {
    if (inner != null || !ended(description).isEmpty()) {
      return new IncomingSnapshot(
          files,
          description,
          Optional.empty(),
          shared.install().downloads(),
          (index, term, raftState) -> install(files, index, term, description, raftState));
    }
    DirectInstall begun = shared.install().begin(self.replica(), description);
    direct = begun;
    return new IncomingSnapshot(
        files,
        description,
        Optional.of(begun),
        shared.install().downloads(),
        (index, term, raftState) ->
            runInstall(() -> fill(() -> begun.complete(files, index, term, raftState))));
  }

  @Override
  public void install(
      Path files, long index, long term, byte[] description, Consumer<WriteBatch> raftState)
      throws IOException {
    RegionStateMachine machine = inner;
    runInstall(() -> {
      if (machine == null) {
        fill(() -> install(files, Optional.empty(), index, term, description, raftState));
      } else {
        KeyRange old = machine.descriptor().range();
        machine
            .store()
            .replace(() -> install(files, Optional.of(old), index, term, description, raftState));
        machine.replaced();
      }
    });
  }

  private void runInstall(RegionStore.Install steps) throws IOException {
    // Cleared at the end. After a failure the log stops, and the flag shows the cause.
    installFailed = true;
    steps.run();
    shared.claims().release(region);
    installFailed = false;
  }

  /** Installs the first data of an empty replica. */
  private void fill(RegionStore.Install write) throws IOException {
    write.run();
    inner = machine(shared.store().open(region));
    shared.lifecycleListener().filled(this);
  }

  /**
   * Returns the regions of this store that were merged into the snapshot's region, and end with it.
   */
  private List<RegionStore> ended(byte[] description) {
    return shared.claims().replacedBy(region, SnapshotInstaller.merges(description));
  }

  private void install(
      Path files,
      Optional<KeyRange> old,
      long index,
      long term,
      byte[] description,
      Consumer<WriteBatch> raftState)
      throws IOException {
    List<RegionStore> ended = ended(description);
    shared.install().run(files, self.replica(), old, index, term, description, ended, raftState);
    RegionDescriptor whole = SnapshotInstaller.descriptor(description);
    ended.forEach(one -> shared.parts().mergeListener().ended(one.descriptor().id(), whole));
  }
}
