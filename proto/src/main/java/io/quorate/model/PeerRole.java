package io.quorate.model;

import io.quorate.api.Api;

/** Whether a replica votes in its Raft group. */
@Api
public enum PeerRole {
  VOTER,
  LEARNER
}
