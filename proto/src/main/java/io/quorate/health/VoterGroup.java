package io.quorate.health;

import io.quorate.model.Peer;
import io.quorate.proto.ServerMember;
import java.util.List;
import java.util.stream.Stream;

/**
 * The voters of a Raft group, as ids of stores or of PD members.
 *
 * @param reliable those that run and have caught up
 * @param joining others that run, and may be promoted before the next evaluation
 */
record VoterGroup(long id, List<Long> voters, List<Long> reliable, List<Long> joining) {

  /**
   * The last report of a region without a leader does not say which replicas have caught up.
   *
   * @param awaited the stores that the region waits for
   */
  static VoterGroup of(RegionState region, List<Long> awaited, Stores stores) {
    List<Peer> voters = region.voters();
    List<Long> voting = voters.stream().map(peer -> peer.store().value()).toList();
    Stream<Long> holding =
        region.descriptor().peers().stream().map(peer -> peer.store().value());
    return new VoterGroup(
        region.descriptor().id().value(),
        voting,
        voters.stream()
            .filter(peer -> region.led() && region.isCaughtUp(peer))
            .map(peer -> peer.store().value())
            .filter(stores::isReliable)
            .toList(),
        Stream.concat(holding, awaited.stream())
            .filter(store -> !voting.contains(store) && stores.isRunning(store))
            .filter(store -> stores.role(store) != ServerMember.Role.LEARNER)
            .distinct()
            .toList());
  }

  /** Negative if the reliable voters are no majority. */
  int spare() {
    return reliable.size() - (voters.size() / 2 + 1);
  }

  boolean needs(long voter) {
    if (joining.contains(voter)) {
      // An odd number of voters needs a larger majority after a promotion.
      return spare() == 0 && voters.size() % 2 == 1;
    }
    return voters.contains(voter) && spare() < (reliable.contains(voter) ? 1 : 0);
  }

  /** Returns the members without which the group has no majority. */
  Stream<Long> needed() {
    return Stream.concat(voters.stream(), joining.stream()).filter(this::needs);
  }

  /** Returns whether the others are a majority of the group without this voter. */
  boolean survivesRemovalOf(long voter) {
    int others = reliable.size() - (reliable.contains(voter) ? 1 : 0);
    return !voters.contains(voter) || others > (voters.size() - 1) / 2;
  }
}
