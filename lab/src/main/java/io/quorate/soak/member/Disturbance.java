package io.quorate.soak.member;

/**
 * What the operator has last done to the cluster.
 *
 * @param text names it in a report
 */
record Disturbance(Kind kind, String text) {
  /** Each kind has its own limit for a pause of the writes. The later ones take longer. */
  enum Kind {
    /** At most a minority is down. */
    ORDINARY,
    /** The cluster must first notice that a running server is not reached. */
    CLOSED_PEER_PORT,
    ALL_SERVERS_DOWN
  }
}
