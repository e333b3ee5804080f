package io.quorate.cli.server;

import io.quorate.store.StoreNode;
import io.quorate.store.StoreStartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Option for a store that is retired when it starts. Filled in by picocli. */
final class RetiredStoreOptions {
  @Option(
      names = "--rejoin-if-retired",
      description =
          "If this store was drained and is retired when it starts, rename its data directory to DIR.retired-ID and join as a new store. Default: false.")
  private boolean rejoinIfRetired;

  /** Starts the store, a second time if its directory was renamed. */
  StoreNode start(Path dataDir, PrintWriter err, Supplier<StoreNode> start) {
    try {
      return start.get();
    } catch (StoreStartException e) {
      if (!rejoinIfRetired || e.retiredStore().isEmpty()) {
        throw e;
      }
      Path directory = dataDir.toAbsolutePath().normalize();
      Path retired = directory.resolveSibling(
          directory.getFileName() + ".retired-" + e.retiredStore().getAsLong());
      try {
        Files.move(directory, retired);
      } catch (IOException failure) {
        throw new StoreStartException(
            "the store is retired, and " + directory + " cannot be renamed: " + failure);
      }
      err.println("quorate: the store is retired; its files are now in " + retired);
      return start.get();
    }
  }
}
