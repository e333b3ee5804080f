package io.quorate.region.serve.watch;

import io.quorate.model.RegionId;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.order.ResolvedRevision;
import java.util.ArrayList;
import java.util.List;

/**
 * Message about resolved revisions between two stores. The first byte distinguishes it from other
 * messages.
 *
 * @param requests regions whose resolved revisions the sender requests
 * @param revisions resolved revisions of regions that the sender leads
 */
record ResolvedRevisionMessage(List<RegionId> requests, List<Entry> revisions) {
  private static final int FORMAT = 2;

  /** Resolved revision of a region. */
  record Entry(RegionId region, ResolvedRevision resolvedRevision) {}

  ResolvedRevisionMessage {
    requests = List.copyOf(requests);
    revisions = List.copyOf(revisions);
  }

  static boolean isOne(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == FORMAT;
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(16 + 9 * requests.size() + 45 * revisions.size())
        .putByte(FORMAT)
        .putVarint(requests.size());
    requests.forEach(region -> out.putVarint(region.value()));
    out.putVarint(revisions.size());
    for (Entry one : revisions) {
      out.putVarint(one.region().value())
          .putVarint(one.resolvedRevision().epochVersion())
          .putVarint(one.resolvedRevision().revision())
          .putVarint(one.resolvedRevision().appliedIndex())
          .putVarint(one.resolvedRevision().lastRevision());
    }
    return out.putChecksum(0).toByteArray();
  }

  /**
   * Decodes a message.
   *
   * @throws IllegalStateException if it is corrupt
   */
  static ResolvedRevisionMessage decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, "resolved revision message").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    List<RegionId> requests = new ArrayList<>();
    for (long left = in.takeVarint(); left > 0; left--) {
      requests.add(new RegionId(in.takeVarint()));
    }
    List<Entry> revisions = new ArrayList<>();
    for (long left = in.takeVarint(); left > 0; left--) {
      revisions.add(new Entry(
          new RegionId(in.takeVarint()),
          new ResolvedRevision(
              in.takeVarint(), in.takeVarint(), in.takeVarint(), in.takeVarint())));
    }
    return new ResolvedRevisionMessage(requests, revisions);
  }
}
