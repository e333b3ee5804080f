package io.quorate.raft;

/**
 * The initial state of a group. Its log begins after this position. So an empty replica that is
 * added later receives a snapshot and never replays the log from nothing.
 *
 * @param group the new group
 * @param index at least 1; the same on all its replicas
 * @param term at least 1; the same on all its replicas
 * @param membership the first members
 */
public record GroupSeed(GroupId group, long index, long term, Membership membership) {}
