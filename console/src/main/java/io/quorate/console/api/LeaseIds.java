package io.quorate.console.api;

/**
 * Lease ids as text: in hexadecimal, as {@code quorate lease} and etcdctl write them. Stateless.
 */
final class LeaseIds {
  private LeaseIds() {}

  static String text(long id) {
    return Long.toHexString(id);
  }

  static long parse(String text) {
    try {
      return Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not a lease id in hexadecimal", e);
    }
  }
}
