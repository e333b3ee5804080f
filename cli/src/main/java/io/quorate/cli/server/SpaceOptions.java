package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.raft.storage.SpaceConfig;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Option for the free disk space of a process. Filled in by picocli. */
final class SpaceOptions {
  @Option(
      names = "--disk-reserve",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Minimum free disk space. Below it, a store rejects writes, and a placement driver logs a warning. Default: a fifth of the disk, at most 1GiB.")
  private @Nullable Long reserve;

  SpaceConfig space() {
    return SpaceConfig.defaults()
        .withBallast()
        .withReserve(reserve == null ? OptionalLong.empty() : OptionalLong.of(reserve));
  }
}
