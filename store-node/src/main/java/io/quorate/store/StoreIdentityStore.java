package io.quorate.store;

import io.quorate.raft.storage.DataDirectory;
import io.quorate.raft.storage.DataLossException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * Keeps the identity of a store in its data directory, which it locks against a second process.
 * Blocks on disk I/O.
 *
 * <p>Owner: {@link StoreNode}, from its start to its end. Thread: the one that starts or closes the
 * node.
 */
final class StoreIdentityStore implements AutoCloseable {
  private static final String IDENTITY = "identity";

  private final DataDirectory directory;

  private StoreIdentityStore(DataDirectory directory) {
    this.directory = directory;
  }

  /**
   * Creates the directory if it does not exist, and locks it.
   *
   * @throws StoreStartException if another process holds it, or if it is not a store's
   */
  static StoreIdentityStore open(Path directory) {
    try {
      return new StoreIdentityStore(DataDirectory.open(directory, IDENTITY, "store"));
    } catch (DataDirectory.RefusedException e) {
      throw new StoreStartException(String.valueOf(e.getMessage()));
    }
  }

  /** Reads the identity without creating the directory. */
  static Optional<StoreIdentity> peek(Path directory) {
    if (!Files.exists(directory.resolve(IDENTITY))) {
      return Optional.empty();
    }
    try (StoreIdentityStore store = open(directory)) {
      return store.read();
    }
  }

  /** Returns the path of the node's database. */
  Path database() {
    return directory.database();
  }

  /**
   * Returns the stored identity, or stores that of a new store.
   *
   * @throws DataLossException if the store has joined its cluster and its database is missing
   */
  StoreIdentity readOrCreate() {
    StoreIdentity identity = read().orElseGet(this::create);
    if (identity.joined()) {
      directory.requireDatabase();
    }
    return identity;
  }

  private StoreIdentity create() {
    long incarnation;
    do {
      incarnation = new SecureRandom().nextLong();
    } while (incarnation == 0);
    StoreIdentity identity = StoreIdentity.unjoined(incarnation);
    // Write the identity before PD receives it. After a crash in between, the process registers
    // with the same identity again.
    write(identity);
    return identity;
  }

  /** Returns the stored identity; empty for a new store. */
  Optional<StoreIdentity> read() {
    String file = directory.identityFile().toString();
    try {
      return directory
          .readIdentity()
          .map(bytes -> StoreIdentity.decode(new String(bytes, StandardCharsets.UTF_8), file));
    } catch (IOException e) {
      throw new StoreStartException(file + " cannot be read (" + e + "): check its permissions");
    }
  }

  /** Replaces the identity atomically. Durable on return. */
  void write(StoreIdentity identity) {
    directory.writeIdentity(identity.encode().getBytes(StandardCharsets.UTF_8));
  }

  /** Records the cluster's feature level. Durable on return. Thread-safe. */
  void recordLevel(long level) {
    directory.recordLevel(level);
  }

  @Override
  public void close() {
    directory.close();
  }
}
