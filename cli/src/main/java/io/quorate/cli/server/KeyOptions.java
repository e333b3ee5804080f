package io.quorate.cli.server;

import io.quorate.auth.ClusterKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * Option for the cluster key, which authenticates the processes of a cluster. Filled in by picocli.
 */
public final class KeyOptions {
  @Option(
      names = "--cluster-key",
      paramLabel = "FILE",
      description = {
        "File with a secret of at least 32 bytes, for example from 'openssl rand -hex 32'. All placement drivers, stores and gateways need the same one.",
        "Only processes with this key can join the cluster. Authentication requires it.",
        "Default: none. 'dev' and 'cluster start' create one for a new cluster."
      })
  private @Nullable Path file;

  public Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  public Optional<ClusterKey> key() {
    Optional<ClusterKey> key = file().map(ClusterKey::read);
    file()
        .filter(KeyOptions::hasByteOrderMark)
        .ifPresent(marked -> LoggerFactory.getLogger(KeyOptions.class)
            .warn(
                "file={} starts with a byte order mark, which is part of the cluster key:"
                    + " processes whose file has none are rejected; use the same bytes everywhere",
                marked));
    return key;
  }

  /**
   * The mark is not removed, since that would change the key of a running cluster during an
   * upgrade.
   */
  public static boolean hasByteOrderMark(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return HexFormat.of().formatHex(in.readNBytes(3)).matches("efbbbf|fffe..|feff..");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
