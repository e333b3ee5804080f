package io.quorate.placement.registry;

import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.RegionTraffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Load of a region's leader per second, smoothed over its heartbeats.
 *
 * @param writtenBytes by clients
 * @param readBytes to clients
 * @param samples number of heartbeats that it was taken from
 * @param writtenKeys by clients
 * @param readKeys by clients
 * @param trial last split of the region that was made to spread load; null if there was none
 * @param recentBytes read and written bytes of the last heartbeats, not smoothed, the newest last;
 *     since the last change of leader or epoch
 */
public record RegionLoad(
    double writtenBytes,
    double readBytes,
    int samples,
    double writtenKeys,
    double readKeys,
    @Nullable LoadSplitTrial trial,
    List<Double> recentBytes) {
  /** Maximum size of {@link #recentBytes}. */
  public static final int RECENT = 6;

  public static final RegionLoad NONE = new RegionLoad(0, 0, 0);
  /** Weight of the newest heartbeat. */
  private static final double FRESH = 0.5;

  public RegionLoad {
    recentBytes = List.copyOf(recentBytes);
  }

  /** Creates a load that has been constant. */
  public RegionLoad(
      double writtenBytes,
      double readBytes,
      int samples,
      double writtenKeys,
      double readKeys,
      @Nullable LoadSplitTrial trial) {
    this(
        writtenBytes,
        readBytes,
        samples,
        writtenKeys,
        readKeys,
        trial,
        Collections.nCopies(Math.min(samples, RECENT), writtenBytes + readBytes));
  }

  /** Creates a load of which only the bytes are known. */
  public RegionLoad(double writtenBytes, double readBytes, int samples) {
    this(writtenBytes, readBytes, samples, 0, 0);
  }

  /** Creates a load without a trial. */
  public RegionLoad(
      double writtenBytes, double readBytes, int samples, double writtenKeys, double readKeys) {
    this(writtenBytes, readBytes, samples, writtenKeys, readKeys, null);
  }

  static RegionLoad of(RegionHeartbeat heartbeat, @Nullable RegionInfo before, long nowNanos) {
    RegionLoad known = before == null ? NONE : before.load();
    LoadSplitTrial trial =
        heartbeat.getSplitByLoad() && heartbeat.getBornCount() > 0 && known.requests() > 0
            ? new LoadSplitTrial(
                new RegionId(heartbeat.getBorn(0).getRegionId()), known.requests(), nowNanos)
            : known.trial;
    boolean unchanged = before != null
        && before.term() == heartbeat.getTerm()
        && before.descriptor().epoch().equals(Wire.epoch(heartbeat.getRegion().getEpoch()));
    List<Double> recent = new ArrayList<>(unchanged ? known.recentBytes : List.of());
    if (heartbeat.getIntervalMs() == 0) {
      // A report of a change has no sample. The clients of a new leader are the same, and a load
      // that fell to zero with each transfer would attract further moves.
      return new RegionLoad(
          known.writtenBytes,
          known.readBytes,
          known.samples,
          known.writtenKeys,
          known.readKeys,
          trial,
          recent);
    }
    double seconds = heartbeat.getIntervalMs() / 1_000.0;
    RegionLoad now = new RegionLoad(
        heartbeat.getWrittenBytes() / seconds,
        heartbeat.getReadBytes() / seconds,
        1,
        heartbeat.getWrittenKeys() / seconds,
        heartbeat.getReadKeys() / seconds,
        trial);
    recent.add(now.bytes());
    return known.samples == 0
        ? now
        : new RegionLoad(
            smooth(now.writtenBytes, known.writtenBytes),
            smooth(now.readBytes, known.readBytes),
            known.samples + 1,
            smooth(now.writtenKeys, known.writtenKeys),
            smooth(now.readKeys, known.readKeys),
            trial,
            recent.subList(Math.max(0, recent.size() - RECENT), recent.size()));
  }

  private static double smooth(double now, double before) {
    return FRESH * now + (1 - FRESH) * before;
  }

  public double bytes() {
    return writtenBytes + readBytes;
  }

  /**
   * Returns whether each of the last heartbeats, at most {@link #RECENT}, reported at least these
   * bytes per second.
   */
  public boolean isSustained(double bytes, int heartbeats) {
    return recentBytes.size() >= heartbeats
        && recentBytes.stream()
            .skip(recentBytes.size() - heartbeats)
            .allMatch(sample -> sample >= bytes);
  }

  /** Returns the read and written keys. */
  public double requests() {
    return writtenKeys + readKeys;
  }

  /** Whether clients read or write anything. */
  boolean isAny() {
    return bytes() + writtenKeys + readKeys > 0;
  }

  RegionTraffic toWire() {
    return RegionTraffic.newBuilder()
        .setReadKeys(readKeys)
        .setWrittenKeys(writtenKeys)
        .setReadBytes(readBytes)
        .setWrittenBytes(writtenBytes)
        .build();
  }
}
