package io.quorate.placement.node.member;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a PD member with a new data directory becomes a voter. Pure.
 *
 * <p>The directory may replace one that has voted and acknowledged entries. Each majority that
 * included it also included one of any {@code size - majority + 1} other voters. So these know its
 * highest term, and one of them has each entry that it helped to commit.
 *
 * @param self id of the member
 * @param size number of voters of the group; a greater number is safe
 * @param rejoin whether the administrator has confirmed that the group exists and that the member
 *     has no data
 */
record JoinRule(long self, int size, boolean rejoin) {
  /**
   * The state of one member.
   *
   * @param voter whether it has joined
   * @param logTerm term of its last entry; 0 if it has only the initial state
   * @param logIndex index of its last entry
   * @param knownVoters members that it has ever seen as voters
   * @param currentVoters the voters of the group if it is the leader, otherwise none
   */
  record Report(
      boolean voter,
      long term,
      long logTerm,
      long logIndex,
      Set<Long> knownVoters,
      Set<Long> currentVoters) {
    Report {
      knownVoters = Set.copyOf(knownVoters);
      currentVoters = Set.copyOf(currentVoters);
    }
  }

  /** What the member does next. */
  sealed interface Step {
    /** Too few members have responded. */
    record Wait() implements Step {}

    /** The member has voted before, as the witness knows. It must stop. */
    record Refuse(long witness) implements Step {}

    /** The member was removed from the group. It must stop. */
    record Removed() implements Step {}

    /**
     * The group is new, or the member has never been one of its voters. It has no vote to forget,
     * and does not abstain.
     */
    record Vote() implements Step {}

    /**
     * The member follows leaders from this term on, and votes when its log has reached this
     * position.
     */
    record CatchUp(long term, long index) implements Step {
      /**
       * An entry of the term also rules out a second vote in it: no candidate of that term has one.
       */
      boolean isReachedBy(Report own) {
        return own.logTerm() > term || (own.logTerm() == term && own.logIndex() >= index);
      }
    }
  }

  /**
   * Decides from reports that were requested after the directory was created.
   *
   * @param others the members that have responded, by id
   */
  Step decide(Report own, Map<Long, Report> others) {
    Optional<Long> witness = others.entrySet().stream()
        .filter(other -> other.getValue().knownVoters().contains(self))
        .map(Map.Entry::getKey)
        .min(Long::compare);
    boolean outside = others.values().stream()
        .filter(other -> !other.currentVoters().isEmpty())
        .max(Comparator.comparingLong(Report::term))
        .filter(leader -> !leader.currentVoters().contains(self))
        .isPresent();
    if (outside) {
      return witness.isPresent() ? new Step.Removed() : new Step.Vote();
    }
    if (witness.isPresent() && (!rejoin || size < 3)) {
      return new Step.Refuse(witness.get());
    }
    int majority = size / 2 + 1;
    if (!rejoin
        && own.logTerm() == 0
        && others.values().stream().allMatch(other -> other.logTerm() == 0)) {
      return others.size() + 1 >= majority ? new Step.Vote() : new Step.Wait();
    }
    List<Report> voters = others.values().stream().filter(Report::voter).toList();
    if (voters.size() <= size - majority) {
      return new Step.Wait();
    }
    long term = voters.stream().mapToLong(Report::term).max().orElseThrow();
    long index = voters.stream()
        .filter(voter -> voter.logTerm() >= term)
        .mapToLong(Report::logIndex)
        .max()
        .orElse(0);
    return new Step.CatchUp(term, index);
  }
}
