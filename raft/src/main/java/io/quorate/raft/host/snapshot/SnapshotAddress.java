package io.quorate.raft.host.snapshot;

/**
 * Names an offered snapshot in jraft's request.
 *
 * @param number 0 if the store has no snapshot to offer now
 */
record SnapshotAddress(long store, long number) {
  private static final String SCHEME = "quorate-range://";

  static SnapshotAddress parse(String uri) {
    String[] parts = uri.substring(Math.min(SCHEME.length(), uri.length())).split("/", -1);
    if (!uri.startsWith(SCHEME) || parts.length != 2) {
      throw new IllegalStateException("invalid snapshot address: " + uri);
    }
    return new SnapshotAddress(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  String uri() {
    return SCHEME + store + "/" + number;
  }
}
