package io.quorate.cli.differential;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/** The meaning of etcd's {@code key} and {@code range_end}. */
final class Keys {
  static final ByteString NO_END = ByteString.copyFromUtf8("\0");

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private Keys() {}

  static boolean contains(ByteString start, ByteString end, ByteString key) {
    return end.isEmpty()
        ? key.equals(start)
        : ORDER.compare(start, key) <= 0 && (end.equals(NO_END) || ORDER.compare(key, end) < 0);
  }

  /** Returns the key of a lock's or election's waiter. */
  static ByteString ofWaiter(ByteString name, long lease) {
    return name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
  }

  static boolean isEmpty(ByteString start, ByteString end) {
    return !contains(start, end, start);
  }
}
