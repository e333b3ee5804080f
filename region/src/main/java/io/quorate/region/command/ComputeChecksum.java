package io.quorate.region.command;

/**
 * Makes every replica compute the checksum of its data at this entry. {@link VerifyChecksum}
 * compares the checksums.
 *
 * @param revision versions visible at or above it are included; garbage collection may have removed
 *     others on some replicas
 * @param full whether leases, changes and retry records are included.
 */
public record ComputeChecksum(long revision, boolean full) implements RegionEntry {
  /** Creates the request for a checksum of versions and locks. */
  public ComputeChecksum(long revision) {
    this(revision, /* full= */ false);
  }

  @Override
  public Kind kind() {
    return Kind.COMPUTE_CHECKSUM;
  }
}
