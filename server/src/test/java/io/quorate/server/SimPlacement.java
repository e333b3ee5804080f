package io.quorate.server;

import io.quorate.model.Protocol;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.LogPosition;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.ServerTable;
import io.quorate.raft.MembershipChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Raft for the PD group of a simulated cluster. An election and a commit are one step each, and a
 * log is its last state.
 */
final class SimPlacement {
  /** The state after the last entry of a log. */
  static final class State {
    private final long term;
    private final long index;
    private final long revision;
    private final Set<Long> voters;
    private final ClusterImage image;
    private final @Nullable State previous;

    State(
        long term,
        long index,
        long revision,
        Set<Long> voters,
        ClusterImage image,
        @Nullable State previous) {
      this.term = term;
      this.index = index;
      this.revision = revision;
      this.voters = voters;
      this.image = image;
      this.previous = previous;
    }

    long revision() {
      return revision;
    }

    Set<Long> voters() {
      return voters;
    }

    ClusterImage image() {
      return image;
    }

    LogPosition position() {
      return LogPosition.newBuilder().setTerm(term).setIndex(index).build();
    }

    /** Returns whether this log has the last entry of the other one. */
    boolean continues(State other) {
      State entry = this;
      while (entry != null && entry.index > other.index) {
        entry = entry.previous;
      }
      return entry == other;
    }

    boolean isAtLeast(State other) {
      return term > other.term || (term == other.term && index >= other.index);
    }
  }

  private record Ballot(long seat, long term) {}

  private final SimCluster cluster;
  private final Map<Ballot, Long> votes = new HashMap<>();
  private final Map<Long, String> addresses = new HashMap<>();

  /** Those of invited servers. A learner has no log in this model. */
  private final Set<Long> learners = new TreeSet<>();

  private @Nullable SimServer leader;
  private final Set<Long> voted = new TreeSet<>();
  private long acknowledged;
  private @Nullable State lastCommitted;

  SimPlacement(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the leader, while a majority follows it. */
  Optional<SimServer> leader() {
    if (leader != null
        && !(cluster.running().contains(leader)
            && isMajority(followers(leader), stateOf(leader)))) {
      leader = null;
    }
    return Optional.ofNullable(leader);
  }

  State state() {
    return stateOf(leader().orElseThrow());
  }

  private static State stateOf(SimServer server) {
    return Objects.requireNonNull(server.disk.log);
  }

  /** Returns the running members that the server reaches, with itself. */
  private List<SimServer> reachedBy(SimServer server) {
    return cluster.running().stream()
        .filter(other -> other.seat() != 0 && cluster.reaches(server, other))
        .filter(other -> other == server || knows(server, other) || knows(other, server))
        .filter(other -> passHandshake(server.start.restoreEpoch(), other.start.restoreEpoch()))
        .toList();
  }

  private static boolean passHandshake(OptionalLong one, OptionalLong other) {
    return one.isEmpty() || other.isEmpty() || one.equals(other);
  }

  /** A member announces its address to those whose addresses it knows. */
  private static boolean knows(SimServer server, SimServer other) {
    return server.disk.identity.members().containsValue(other.address());
  }

  List<SimServer> followers(SimServer of) {
    return reachedBy(of).stream()
        .filter(other -> stateOf(of).voters().contains(other.seat())
            && !other.disk.abstains
            && other.disk.term <= of.disk.term)
        .toList();
  }

  private static boolean isMajority(List<SimServer> servers, State state) {
    return servers.stream().map(SimServer::seat).distinct().count()
        > state.voters().size() / 2;
  }

  /** Lets the members campaign in this order, until one of them leads. */
  void elect(List<SimServer> candidates) {
    for (SimServer candidate : candidates) {
      State own = candidate.disk.log;
      if (own == null || candidate.disk.abstains || !own.voters().contains(candidate.seat())) {
        continue;
      }
      List<SimServer> granting = reachedBy(candidate).stream()
          .filter(other -> own.voters().contains(other.seat()) && !other.disk.abstains)
          .filter(other -> other.disk.log == null || own.isAtLeast(stateOf(other)))
          .filter(other -> RegionRestoreRule.LOG_ORDER.compare(
                  own.position(), other.start.plan().getPlacementRequiredLog())
              >= 0)
          .toList();
      if (isMajority(granting, own)) {
        long term = granting.stream().mapToLong(voter -> voter.disk.term).max().orElseThrow() + 1;
        for (SimServer voter : granting) {
          voter.disk.term = term;
          cluster.check(
              votes.put(new Ballot(voter.seat(), term), candidate.process) == null,
              Finding.SEAT_USED_TWICE);
        }
        cluster
            .history()
            .add(granting + " elect " + candidate + " in term " + term + " of " + own.voters());
        leader = candidate;
        commit(own.image());
        return;
      }
    }
  }

  /**
   * A member without data may vote when enough of the others have seen it, as {@code JoinRule} has
   * it.
   */
  void catchUp() {
    leader().ifPresent(leading -> {
      int voters = state().voters().size();
      if (followers(leading).size() > voters - (voters / 2 + 1)) {
        reachedBy(leading).stream()
            .filter(other -> other.disk.abstains)
            .forEach(other -> other.disk.abstains = false);
      }
    });
  }

  void commit(ClusterImage image) {
    commit(state().revision(), state().voters(), image);
  }

  /** Adds or removes a voter, if the new group has a majority. */
  void change(long seat, boolean add) {
    Set<Long> voters = new TreeSet<>(state().voters());
    learners.remove(seat);
    if (add) {
      voters.add(seat);
    } else {
      voters.remove(seat);
    }
    long reached = reachedBy(leader().orElseThrow()).stream()
        .filter(other -> !other.disk.abstains)
        .map(SimServer::seat)
        .filter(voters::contains)
        .distinct()
        .count();
    if (reached > voters.size() / 2) {
      commit(state().revision(), voters, state().image());
    }
  }

  /** Applies the changes for an invited PD. A joint change also reaches the voter that leaves. */
  void change(List<MembershipChange> changes) {
    long seat = changes.get(0).replica().store();
    if (changes.get(0).kind() == MembershipChange.Kind.ADD_LEARNER) {
      learners.add(seat);
    } else if (changes.get(0).kind() == MembershipChange.Kind.REMOVE) {
      learners.remove(seat);
    } else if (changes.size() == 1) {
      change(seat, /* add= */ true);
    } else {
      long displaced = changes.get(1).replica().store();
      List<SimServer> followers = followers(leader().orElseThrow());
      Set<Long> voters = new TreeSet<>(state().voters());
      voters.remove(displaced);
      voters.add(seat);
      commit(state().revision(), voters, state().image());
      followers.forEach(follower -> {
        follower.disk.log = lastCommitted;
        follower.disk.term = Objects.requireNonNull(lastCommitted).term;
      });
      cluster.reached("joint change");
    }
  }

  /** Forgets what was acknowledged and voted, since the operator has discarded it. */
  void onLoss() {
    acknowledged = 0;
    lastCommitted = null;
    votes.clear();
    voted.clear();
    addresses.clear();
    learners.clear();
  }

  /** Returns what the running PD member of a server knows. */
  Optional<ServerStart.PlacementView> view(SimServer server) {
    if (server.seat() == 0) {
      return Optional.empty();
    }
    Map<Long, String> running = new HashMap<>();
    cluster.running().stream()
        .filter(other -> other != server && other.seat() != 0 && cluster.reaches(other, server))
        .forEach(other -> running.put(other.seat(), other.address()));
    boolean leading = leader().equals(Optional.of(server));
    return Optional.of(new ServerStart.PlacementView(
        0,
        leading ? state().image().servers() : ServerTable.getDefaultInstance(),
        leading,
        running));
  }

  void put() {
    State before = state();
    cluster.check(before.revision() >= acknowledged, Finding.REVISION_WENT_BACK);
    acknowledged = before.revision() + 1;
    commit(acknowledged, before.voters(), before.image());
  }

  private void commit(long revision, Set<Long> voters, ClusterImage image) {
    SimServer leading = leader().orElseThrow();
    State next = new State(
        leading.disk.term, stateOf(leading).index + 1, revision, voters, image, stateOf(leading));
    cluster.check(lastCommitted == null || next.continues(lastCommitted), Finding.ENTRY_REPLACED);
    lastCommitted = next;
    voted.addAll(voters);
    for (SimServer member : reachedBy(leading)) {
      if (voters.contains(member.seat())
          && !member.disk.abstains
          && member.disk.term <= next.term) {
        member.disk.log = next;
        member.disk.term = next.term;
        cluster.changed(member.disk);
      }
    }
  }

  private Role outside(long seat) {
    return learners.contains(seat)
        ? Role.LEARNER
        : voted.contains(seat) ? Role.REMOVED : Role.WAITING;
  }

  /** Returns the group as its leader lists it. */
  List<MemberStatus> members() {
    SimServer leading = leader().orElseThrow();
    Set<Long> voters = stateOf(leading).voters();
    Set<Long> up = new TreeSet<>();
    for (SimServer member : reachedBy(leading)) {
      addresses.put(member.seat(), member.address());
      if (!member.disk.abstains && member.disk.term <= leading.disk.term) {
        up.add(member.seat());
      }
    }
    learners.removeAll(voters);
    return Stream.of(voters, learners, up)
        .flatMap(Set::stream)
        .distinct()
        .map(seat -> MemberStatus.newBuilder()
            .setMemberId(seat)
            .setAddress(addresses.getOrDefault(seat, ""))
            .setRole(
                seat == leading.seat()
                    ? Role.LEADER
                    : voters.contains(seat) ? Role.VOTER : outside(seat))
            .setUp(up.contains(seat))
            .setFeatureLevel(Protocol.FEATURE_LEVEL_MAX)
            .build())
        .toList();
  }
}
