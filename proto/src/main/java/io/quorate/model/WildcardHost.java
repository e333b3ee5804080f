package io.quorate.model;

import io.quorate.api.Internal;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * Recognizes hosts that stand for all addresses of a machine. A process can listen there, but no
 * client can connect to them. Stateless.
 *
 * @hidden
 */
@Internal
public final class WildcardHost {
  /** Matches IP addresses only, so that no name is ever resolved. */
  private static final Pattern LITERAL = Pattern.compile("[0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

  private WildcardHost() {}

  /**
   * Returns whether the host is a wildcard in any notation: {@code 0.0.0.0}, {@code 0}, {@code ::},
   * {@code ::0}, {@code *}.
   *
   * @param host an IPv6 address is given without brackets
   */
  public static boolean matches(String host) {
    if (host.equals("*")) {
      return true;
    }
    try {
      return LITERAL.matcher(host).matches() && InetAddress.getByName(host).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
