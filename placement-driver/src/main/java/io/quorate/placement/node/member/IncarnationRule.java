package io.quorate.placement.node.member;

import io.quorate.proto.MemberIncarnation;
import io.quorate.proto.MemberState;
import io.quorate.proto.MembersResponse;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which data directory stands for each PD member. A member that has lost its directory may
 * rejoin with its old id. The lost directory has then forgotten votes and entries, and the others
 * refuse its Raft messages if it returns. Pure.
 *
 * @param self id of this member
 * @param known by member id, including this one
 */
record IncarnationRule(long self, Map<Long, MemberIncarnation> known) {
  /** Returns the directories after a report of another member of the same group and cluster. */
  SortedMap<Long, MemberIncarnation> learn(MembersResponse report) {
    SortedMap<Long, MemberIncarnation> next = new TreeMap<>(known);
    MemberState state = report.getState();
    state.getIncarnationsMap().forEach((id, reported) -> {
      MemberIncarnation before = known.get(id);
      // Before it claims a generation, a new directory may be a mistake that stops again.
      boolean tentative =
          id == state.getMemberId() && state.getJoining() && reported.getGeneration() == 0;
      boolean newer = before == null || reported.getGeneration() > before.getGeneration();
      if (id != self && !tentative && newer) {
        next.put(id, reported);
      }
    });
    return next;
  }

  /** Returns whether the other member knows a directory that has replaced this one. */
  boolean isReplaced(MembersResponse report) {
    return rival(report)
        .filter(other -> other.getGeneration() > own().getGeneration())
        .isPresent();
  }

  /** Returns the generation with which this directory replaces all that the others know. */
  long generationAbove(Collection<MembersResponse> reports) {
    return reports.stream()
        .flatMap(report -> rival(report).stream())
        .mapToLong(other -> other.getGeneration() + 1)
        .reduce(Math.max(1, own().getGeneration()), Math::max);
  }

  /** Returns whether the other member refuses the earlier directories of this one. */
  boolean isAcceptedBy(MembersResponse report) {
    MemberIncarnation recorded = report.getState().getIncarnationsMap().get(self);
    return own().equals(recorded);
  }

  private Optional<MemberIncarnation> rival(MembersResponse report) {
    return Optional.ofNullable(report.getState().getIncarnationsMap().get(self))
        .filter(other -> other.getIncarnation() != own().getIncarnation());
  }

  private MemberIncarnation own() {
    return Objects.requireNonNull(known.get(self));
  }
}
