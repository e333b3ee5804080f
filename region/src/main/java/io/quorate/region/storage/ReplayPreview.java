package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.raft.Membership;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.storage.format.PeerList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes what a replica will be when it has applied its whole log, and changes nothing. After a
 * crash the stored descriptor may be much older than the log, and a replica without a leader cannot
 * apply it. Not thread-safe.
 *
 * <p>The preview reads no keys or locks. So it also shows a split that these will make fail.
 *
 * @hidden
 */
@Internal
public final class ReplayPreview {
  private final long applied;
  private final List<RegionDescriptor> children = new ArrayList<>();
  private RegionDescriptor region;
  private MergeState merge;
  private long revision;
  private Optional<Membership> joint = Optional.empty();

  ReplayPreview(RegionDescriptor region, MergeState merge, long applied, long revision) {
    this.region = region;
    this.merge = merge;
    this.applied = applied;
    this.revision = revision;
  }

  /** Starts at the current state of a running replica. */
  public static ReplayPreview of(RegionStore store) {
    RegionStore.State now = store.state();
    return new ReplayPreview(
        now.descriptor(), now.merge(), now.position().index(), now.position().lastRevision());
  }

  /** Takes the next entry after {@link #applied}. */
  public void add(DatabaseReader.Entry entry) {
    if (entry.joint()) {
      joint = entry.membership();
    } else if (entry.membership().isPresent()) {
      joint = Optional.empty();
      region = withMembers(entry.membership().get());
    }
    if (!entry.data().isEmpty()) {
      add(entry.index(), LogCodec.decodeAny(entry.data().unsafeArray()));
    }
  }

  private void add(long index, RegionEntry entry) {
    if (entry instanceof LogCommands logged) {
      revision =
          logged.commands().stream().mapToLong(LoggedCommand::revision).reduce(revision, Math::max);
    } else if (entry instanceof RaiseEpoch raise) {
      region = raise.judge(region);
    } else if (entry instanceof Split split
        && !merge.isUnderWay()
        && split.judge(region) instanceof Outcome.Split done) {
      region = done.parent();
      children.addAll(done.children());
    } else if (entry instanceof MergeStep step
        && step.judge(index, region, merge) instanceof Outcome.Merge done) {
      merge = done.region().equals(region) ? done.state() : MergeState.NONE;
      region = done.region();
    }
  }

  private RegionDescriptor withMembers(Membership members) {
    List<Peer> peers = PeerList.follow(region.peers(), members);
    RegionEpoch next = new RegionEpoch(region.epoch().version(), region.epoch().membership() + 1);
    return peers.equals(region.peers())
        ? region
        : new RegionDescriptor(region.id(), region.range(), next, peers);
  }

  /** Returns the index of the last entry that the replica has really applied. */
  public long applied() {
    return applied;
  }

  public RegionDescriptor region() {
    return region;
  }

  /** Returns the greatest revision in the data or the log. */
  public long revision() {
    return revision;
  }

  /** Returns the regions that the log's splits will create. */
  public List<RegionDescriptor> children() {
    return List.copyOf(children);
  }

  /** Returns the region with its next members, if the log ends in a joint configuration. */
  public Optional<RegionDescriptor> joint() {
    return joint.map(this::withMembers);
  }
}
