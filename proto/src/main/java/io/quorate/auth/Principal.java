package io.quorate.auth;

import io.quorate.api.Internal;

/**
 * The authenticated caller, determined when the call or stream began.
 *
 * @param kind the type of caller
 * @param name user name; empty for other kinds
 * @param since auth revision at which the user was authenticated; a password that is set later
 *     invalidates it
 * @param namespace id of the namespace that has the user
 * @param identity of the namespace for which the user's token was issued; 0 if it has none, and
 *     without a token
 * @hidden
 */
@Internal
public record Principal(Kind kind, String name, long since, int namespace, long identity) {
  /** Creates a caller of the namespace {@code default}. */
  public Principal(Kind kind, String name, long since) {
    this(kind, name, since, 0, 0);
  }

  /** The types of caller. */
  public enum Kind {
    /** A process of the cluster, which has the cluster key. */
    SYSTEM,
    USER,
    /** A caller that sent no token or certificate name. */
    ANONYMOUS,
    /** A caller whose token is invalid or expired. */
    UNPROVEN
  }

  public static final Principal SYSTEM = new Principal(Kind.SYSTEM, "", 0);
  public static final Principal ANONYMOUS = new Principal(Kind.ANONYMOUS, "", 0);

  public static final Principal UNPROVEN = new Principal(Kind.UNPROVEN, "", 0);

  public static Principal user(String name, long since) {
    return new Principal(Kind.USER, name, since);
  }

  /** Returns the user named by a client certificate. Password changes do not affect it. */
  public static Principal certified(String name) {
    return new Principal(Kind.USER, name, Long.MAX_VALUE);
  }

  public boolean isSystem() {
    return kind == Kind.SYSTEM;
  }

  public boolean isCertified() {
    return since == Long.MAX_VALUE;
  }

  /** Returns the caller with this name in a namespace. */
  public Principal in(int id) {
    return in(id, 0);
  }

  /** Same, for the holder of a token. */
  public Principal in(int id, long ofNamespace) {
    return new Principal(kind, name, since, id, ofNamespace);
  }
}
