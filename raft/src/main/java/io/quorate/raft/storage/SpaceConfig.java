package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.util.OptionalLong;

/**
 * Settings for the free disk space that a process keeps.
 *
 * @param reserve in bytes; empty: {@link SpaceLimits#defaultReserve}
 * @param ballast whether a file occupies a part of the reserve and is deleted when the disk is
 *     nearly full
 * @param reader measures the disk
 * @hidden
 */
@Internal
public record SpaceConfig(OptionalLong reserve, boolean ballast, DiskSpace.Reader reader) {
  public SpaceConfig {
    if (reserve.isPresent() && reserve.getAsLong() < 0) {
      throw new IllegalArgumentException(
          "--disk-reserve must not be negative: " + reserve.getAsLong());
    }
  }

  /**
   * Returns settings without a ballast file, for temporary clusters in one process that share a
   * disk.
   */
  public static SpaceConfig defaults() {
    return new SpaceConfig(OptionalLong.empty(), false, DiskSpace::of);
  }

  public SpaceConfig withReserve(OptionalLong bytes) {
    return new SpaceConfig(bytes, ballast, reader);
  }

  public SpaceConfig withBallast() {
    return new SpaceConfig(reserve, true, reader);
  }

  public SpaceConfig withReader(DiskSpace.Reader other) {
    return new SpaceConfig(reserve, ballast, other);
  }

  SpaceLimits limits(long capacity) {
    return SpaceLimits.of(reserve.orElse(SpaceLimits.defaultReserve(capacity)), ballast);
  }
}
