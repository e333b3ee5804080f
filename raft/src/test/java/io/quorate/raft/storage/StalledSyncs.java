package io.quorate.raft.storage;

import java.util.concurrent.CompletableFuture;

/** Makes the appends to a database's Raft log hang until it is closed. Other writes continue. */
public final class StalledSyncs implements AutoCloseable {
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  public StalledSyncs(RaftDatabase database) {
    database.operations().setSyncListener(nanos -> closed.join());
  }

  @Override
  public void close() {
    closed.complete(true);
  }
}
