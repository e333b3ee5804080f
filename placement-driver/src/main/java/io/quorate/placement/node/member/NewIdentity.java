package io.quorate.placement.node.member;

import io.quorate.model.PlacementTraffic;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.MemberState;
import io.quorate.proto.MembersResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Decides to which PD group a new data directory belongs: to the one that a configured member runs,
 * or else to a new one. Pure.
 */
final class NewIdentity {
  private NewIdentity() {}

  /**
   * Returns the identity of a new directory.
   *
   * @param others the responses of the other configured members
   * @throws PlacementStartException if the member must join a group and none of its voters has
   *     responded
   */
  static Identity of(PlacementConfig config, Map<Long, MembersResponse> others, LongSupplier draw) {
    if (lacksVoter(config, others)) {
      throw new PlacementStartException(
          "PD member " + config.memberId()
              + " must join an existing group, but none of its voters responds: check --peers, and start them first");
    }
    SortedSet<Long> configured = configuredMembers(config);
    long named = configured.size() == 1 ? draw.getAsLong() : groupName(config);
    Optional<MemberState> existing = others.entrySet().stream()
        .filter(other -> other.getValue().getState().getMemberId() == other.getKey())
        .map(other -> other.getValue().getState())
        .filter(NewIdentity::hasGroup)
        // Members of the lost group may still run during a rebuild.
        .filter(state -> config.rebuild().isEmpty() || state.getGroup() == named)
        .max(Comparator.comparing((MemberState state) -> state.getGroup() == named)
            .thenComparing(MemberState::getLeading));
    SortedSet<Long> voters = existing
        .<SortedSet<Long>>map(state -> new TreeSet<>(state.getVotersList()))
        .orElse(configured);
    SortedSet<Long> knownVoters = new TreeSet<>();
    existing.ifPresent(state -> knownVoters.addAll(state.getKnownVotersList()));
    knownVoters.remove(config.memberId());
    SortedMap<Long, String> addresses = new TreeMap<>();
    if (existing.isPresent() && !voters.equals(configured)) {
      others
          .getOrDefault(existing.get().getMemberId(), MembersResponse.getDefaultInstance())
          .getMembersList()
          .forEach(
              member -> addresses.put(member.getMemberId(), PlacementTraffic.peerAddress(member)));
    }
    return new Identity(
        config.memberId(),
        draw.getAsLong(),
        existing.map(MemberState::getGroup).orElse(named),
        voters,
        /* seeded= */ false,
        Optional.empty(),
        config.rebuild(),
        /* joining= */ configured.size() > 1,
        knownVoters,
        addresses,
        new TreeMap<>());
  }

  /** Returns whether the member must join a group, and none of its voters has responded. */
  static boolean lacksVoter(PlacementConfig config, Map<Long, MembersResponse> others) {
    return config.rejoin() && others.values().stream().noneMatch(NewIdentity::isVoter);
  }

  /** A server whose member does not run reports no state. */
  private static boolean isVoter(MembersResponse other) {
    return !other.hasState() || hasGroup(other.getState());
  }

  /** Returns whether the member belongs to a group that has been created. */
  static boolean hasGroup(MemberState state) {
    return !state.getJoining() && state.getLogIndex() > PlacementGroup.SEED_INDEX;
  }

  static SortedSet<Long> configuredMembers(PlacementConfig config) {
    SortedSet<Long> members = new TreeSet<>(config.members().keySet());
    members.add(config.memberId());
    return members;
  }

  /**
   * Returns the group name of a new directory. A rebuild gets its own name, so members of the lost
   * group cannot join the rebuilt one.
   */
  private static long groupName(PlacementConfig config) {
    Map<Long, String> named = new TreeMap<>(config.members());
    if (!config.rebuild().isEmpty()) {
      named.put(0L, "rebuild " + config.rebuild());
    }
    return hash(named);
  }

  /** Returns the first eight bytes of the SHA-256 of the member list, ordered by id. Never 0. */
  private static long hash(Map<Long, String> members) {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(members)
        .forEach((id, address) -> text.append(id).append('=').append(address).append(','));
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256")
          .digest(text.toString().getBytes(StandardCharsets.UTF_8));
      return ByteBuffer.wrap(digest).getLong() | 1;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
