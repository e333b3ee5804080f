package io.quorate.auth;

import io.quorate.api.Internal;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules for bcrypt hashes, which a snapshot of etcd can bring with any cost. Each step of the
 * cost doubles the time of a check, and a check cannot be interrupted. Pure.
 *
 * @hidden
 */
@Internal
public final class PasswordHashes {
  /** Cost of new hashes, the same as etcd's default. */
  public static final int COST = 10;

  /** Highest cost that is checked for a tenant: about a second. */
  public static final int TENANT_COST_MAX = 14;

  private static final Pattern BCRYPT =
      Pattern.compile("\\$2[a-z]?\\$([0-9]{2})\\$[./A-Za-z0-9]{53}");

  private PasswordHashes() {}

  /** Returns the cost of a hash; empty if it is none of bcrypt. */
  public static OptionalInt cost(String hash) {
    Matcher parts = BCRYPT.matcher(hash);
    return parts.matches() ? OptionalInt.of(Integer.parseInt(parts.group(1))) : OptionalInt.empty();
  }

  /** Returns whether a tenant's user with this hash needs a new password before it can log in. */
  public static boolean isTooCostly(String hash) {
    return cost(hash).orElse(0) > TENANT_COST_MAX;
  }
}
