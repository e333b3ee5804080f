package io.quorate.cli.local;

import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Creates the key of a local cluster in its directory. Stateless. */
final class ClusterKeyFile {
  private static final String NAME = "cluster-key";
  private static final int KEY_BYTES = 32;

  private ClusterKeyFile() {}

  /** Returns the default path of a cluster's key. */
  static Path path(Path clusterDirectory) {
    return clusterDirectory.resolve(NAME);
  }

  /**
   * Creates the key at the default path if it does not exist. Only its owner can read the file. It
   * is created atomically.
   *
   * @return the file
   */
  static Path makeIfOwn(Path file) {
    Path directory = file.getParent();
    if (directory == null || !file.equals(path(directory)) || Files.exists(file)) {
      return file;
    }
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    try {
      OwnerOnly.createDirectories(directory);
      // A new temporary file has mode 600.
      Path created = Files.createTempFile(directory, NAME, ".tmp");
      Files.writeString(
          created, HexFormat.of().formatHex(secret) + "\n", StandardCharsets.US_ASCII);
      return Files.move(created, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("the cluster key " + file + " cannot be created", e);
    }
  }
}
