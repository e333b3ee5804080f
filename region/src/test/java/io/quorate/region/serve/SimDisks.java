package io.quorate.region.serve;

import io.quorate.file.Directories;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.storage.StoreFamilies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The disks of three stores for the runs of a simulation. Several runs share them, since opening a
 * database takes longer than many runs. They are replaced after some runs, since a scan of a
 * store's regions includes those of all earlier runs. Not thread-safe.
 */
final class SimDisks implements AfterAllCallback {
  private static final int STORES = 3;
  private static final int RUNS = 25;

  private final List<RaftDatabase> databases = new ArrayList<>();
  private Path directory = Path.of("");
  private int runs;

  /** Returns the databases for the next run. */
  List<RaftDatabase> next() {
    if (runs % RUNS == 0) {
      close();
      try {
        directory = Files.createTempDirectory("simulation-");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      for (int store = 1; store <= STORES; store++) {
        databases.add(RaftDatabase.open(
            directory.resolve("store-" + store),
            StoreFamilies.all(),
            RaftDatabaseConfig.defaults()));
      }
    }
    runs++;
    return List.copyOf(databases);
  }

  private void close() {
    if (databases.isEmpty()) {
      return;
    }
    databases.forEach(RaftDatabase::close);
    databases.clear();
    Directories.delete(directory);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }
}
