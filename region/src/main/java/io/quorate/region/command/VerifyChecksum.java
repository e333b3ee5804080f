package io.quorate.region.command;

/**
 * Distributes the leader's checksum at an earlier {@link ComputeChecksum} entry. A replica with a
 * different checksum is corrupt.
 *
 * @param index index of the {@link ComputeChecksum} entry
 * @param sum checksum of the versions, in order
 * @param count number of versions
 */
public record VerifyChecksum(long index, long sum, long count) implements RegionEntry {
  @Override
  public Kind kind() {
    return Kind.VERIFY_CHECKSUM;
  }
}
