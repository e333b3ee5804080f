package io.quorate.cli.server;

import io.quorate.raft.storage.RaftDatabaseConfig;

/** The two databases of a server, which together stay within the memory of a store's one. */
record ServerDatabases(RaftDatabaseConfig store, RaftDatabaseConfig placement) {
  private static final long PLACEMENT_BYTES_MAX = 32L << 20;

  /** Gives PD an eighth of the block cache and of the write buffers, and at most 32 MiB of each. */
  static ServerDatabases divide(RaftDatabaseConfig both) {
    long cache = Math.min(both.blockCacheBytes() / 8, PLACEMENT_BYTES_MAX);
    long writes = Math.min(both.writeBufferBytes() / 8, PLACEMENT_BYTES_MAX);
    return new ServerDatabases(
        part(both, both.blockCacheBytes() - cache, both.writeBufferBytes() - writes),
        part(both, cache, writes));
  }

  private static RaftDatabaseConfig part(RaftDatabaseConfig both, long cache, long writes) {
    return both.withBlockCacheBytes(cache).withWriteBufferBytes(writes, writes / 3);
  }
}
