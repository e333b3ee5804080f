package io.quorate.region.storage.format;

import io.quorate.model.RegionId;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Lists the ids of former regions under which older changes of a region's range are indexed. Stored
 * with the descriptor. Pure.
 *
 * @param completeFrom changes below this revision may be indexed under ids that are not listed; the
 *     versions must be scanned instead
 * @param ancestors former regions, oldest first; changes up to the revision of each may be indexed
 *     under its id
 */
public record Lineage(long completeFrom, List<Ancestor> ancestors) {
  public static final Lineage NONE = new Lineage(0, List.of());

  /** Maximum number of remembered former regions. */
  public static final int MAX_ANCESTORS = 64;

  private static final int FORMAT = 1;

  /**
   * A former region that contained keys of this one.
   *
   * @param region its id
   * @param upTo a revision at or after the last change of these keys under that id
   */
  public record Ancestor(RegionId region, long upTo) {}

  public Lineage {
    ancestors = List.copyOf(ancestors);
  }

  /**
   * Returns the lineage of a region that a split creates from this one. Omits former regions whose
   * changes the GC safe point has passed.
   */
  public Lineage ofChild(RegionId parent, long lastRevision, long gcSafePoint) {
    List<Ancestor> kept = new ArrayList<>();
    for (Ancestor one : ancestors) {
      if (one.upTo() >= gcSafePoint) {
        kept.add(one);
      }
    }
    kept.add(new Ancestor(parent, lastRevision));
    long complete = completeFrom;
    while (kept.size() > MAX_ANCESTORS) {
      complete = Math.max(complete, kept.remove(0).upTo() + 1);
    }
    return new Lineage(complete, kept);
  }

  /**
   * Returns the lineage after a merge with the right neighbour. The left region's own id is never
   * listed, even if it was a former region of the right one: its own changes are always read.
   *
   * @param lastRevision last revision of the right region
   */
  public Lineage joinedBy(RegionId left, Lineage rights, RegionId right, long lastRevision) {
    TreeMap<RegionId, Long> all = new TreeMap<>();
    for (Lineage one : List.of(this, rights)) {
      one.ancestors().forEach(known -> all.merge(known.region(), known.upTo(), Math::max));
    }
    all.merge(right, lastRevision, Math::max);
    all.remove(left);
    List<Ancestor> kept = new ArrayList<>();
    all.forEach((region, upTo) -> kept.add(new Ancestor(region, upTo)));
    kept.sort(Comparator.comparingLong(Ancestor::upTo));
    long complete = Math.max(completeFrom, rights.completeFrom());
    while (kept.size() > MAX_ANCESTORS) {
      complete = Math.max(complete, kept.remove(0).upTo() + 1);
    }
    return new Lineage(complete, kept);
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(16 + 20 * ancestors.size())
        .putByte(FORMAT)
        .putVarint(completeFrom)
        .putVarint(ancestors.size());
    ancestors.forEach(one -> out.putVarint(one.region().value()).putVarint(one.upTo()));
    return out.putChecksum(0).toByteArray();
  }

  public static Lineage decode(byte[] record) {
    ByteReader in = new ByteReader(record, "lineage").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    long complete = in.takeVarint();
    int count = in.takeCount();
    List<Ancestor> ancestors = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ancestors.add(new Ancestor(new RegionId(in.takeVarint()), in.takeVarint()));
    }
    return new Lineage(complete, ancestors);
  }
}
