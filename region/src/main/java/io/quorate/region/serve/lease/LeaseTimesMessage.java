package io.quorate.region.serve.lease;

import io.quorate.model.RegionId;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Message between stores about the remaining times of leases. The first byte distinguishes it from
 * other messages.
 *
 * @param times empty in a request
 */
record LeaseTimesMessage(Source source, List<Remaining> times) {
  private static final int FORMAT = 3;

  /**
   * Identifies the leader that was the last to renew some leases.
   *
   * @param region owns the leases afterwards
   * @param term the term before the one in which the region's leader takes them over; 0 for a merge
   * @param mergeGeneration the merge that brings them into the region; otherwise 0
   */
  record Source(RegionId region, long term, long mergeGeneration) {
    static Source ofTerm(RegionId region, long term) {
      return new Source(region, term, 0);
    }

    static Source ofMerge(RegionId left, long generation) {
      return new Source(left, 0, generation);
    }
  }

  /** Remaining time of a lease, rounded up. */
  record Remaining(long id, long grantRevision, long millis) {}

  static boolean isOne(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == FORMAT;
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(32 + 20 * times.size())
        .putByte(FORMAT)
        .putVarint(source.region().value())
        .putVarint(source.term())
        .putVarint(source.mergeGeneration())
        .putVarint(times.size());
    times.forEach(
        one -> out.putLong(one.id()).putVarint(one.grantRevision()).putVarint(one.millis()));
    return out.putChecksum(0).toByteArray();
  }

  /** Decodes bytes for which {@link #isOne} holds. */
  static LeaseTimesMessage decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, "lease times message").checkWhole();
    in.takeByte();
    Source source = new Source(new RegionId(in.takeVarint()), in.takeVarint(), in.takeVarint());
    List<Remaining> times = new ArrayList<>();
    for (long left = in.takeVarint(); left > 0; left--) {
      times.add(new Remaining(in.takeLong(), in.takeVarint(), in.takeVarint()));
    }
    return new LeaseTimesMessage(source, times);
  }
}
