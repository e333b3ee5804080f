package io.quorate.region.oracle;

/**
 * State that every oracle response carries. All fields take effect at once.
 *
 * @param revision greatest assigned revision; 0 before the first response
 * @param compacted compacted revision: reads below it are refused; at most {@code revision}
 * @param authRevision revision of users and roles; 0 if there are none
 * @param term term of the PD leader that sent the response
 */
public record OracleState(long revision, long compacted, long authRevision, long term) {
  /** State before the first response. */
  public static final OracleState UNKNOWN = new OracleState(0, 0, 0, 0);

  /** Returns this state with another revision that is known to be assigned. */
  public OracleState withRevision(long other) {
    return new OracleState(other, Math.min(compacted, other), authRevision, term);
  }
}
