package io.quorate.health;

import io.quorate.api.Internal;

/**
 * Decides whether a leader hands over because no process reaches it. Behind a closed peer port it
 * can still call out, so it keeps its majority, and Raft sees no failure. Pure.
 *
 * @hidden
 */
@Internal
public final class ReachabilityRule {
  /**
   * Number of checks in a row, about a second apart, that must agree. A pause of the process makes
   * one of them wrong.
   */
  public static final int CHECKS = 3;

  private ReachabilityRule() {}

  /**
   * Returns whether the leader must hand over. While one process reaches it, the others can use
   * that one as a relay.
   *
   * @param voters of the group, with the leader
   * @param responding the other voters that respond to the leader. The election does not reach the
   *     leader either, so they must be a majority
   * @param calling the other processes whose own messages arrive
   */
  public static boolean mustHandOver(int voters, int responding, int calling) {
    return calling == 0 && responding > voters / 2;
  }
}
