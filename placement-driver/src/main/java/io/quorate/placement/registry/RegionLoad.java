package io.quorate.placement.registry;

import io.quorate.model.Bytes;
import io.quorate.model.RegionEpoch;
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
 * @param recentBytes read and written bytes of the last heartbeats, not smoothed, the newest last;
 *     since the last change of leader or epoch
 * @param mean over minutes
 * @param splitKey divides the requests in halves; empty if no such key is known
 * @param atLimit whether its store reports that it carries as much as one region may
 */
public record RegionLoad(
    double writtenBytes,
    double readBytes,
    int samples,
    double writtenKeys,
    double readKeys,
    List<Double> recentBytes,
    MeanLoad mean,
    Bytes splitKey,
    boolean atLimit) {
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
      double writtenBytes, double readBytes, int samples, double writtenKeys, double readKeys) {
    this(
        writtenBytes,
        readBytes,
        samples,
        writtenKeys,
        readKeys,
        Collections.nCopies(Math.min(samples, RECENT), writtenBytes + readBytes),
        MeanLoad.constant(writtenBytes, readBytes, samples),
        Bytes.EMPTY,
        /* atLimit= */ false);
  }

  /** Creates a load of which only the bytes are known. */
  public RegionLoad(double writtenBytes, double readBytes, int samples) {
    this(writtenBytes, readBytes, samples, 0, 0);
  }

  static RegionLoad of(RegionHeartbeat heartbeat, @Nullable RegionInfo before) {
    RegionLoad known = before == null ? NONE : before.load();
    RegionEpoch epoch = Wire.epoch(heartbeat.getRegion().getEpoch());
    boolean unchanged = before != null
        && before.term() == heartbeat.getTerm()
        && before.descriptor().epoch().equals(epoch);
    RegionLoad load = known.with(
        unchanged ? known.recentBytes : List.of(),
        known.mean,
        Bytes.of(heartbeat.getLoadSplitKey()),
        heartbeat.getAtLoadLimit());
    // A report of a change has no sample. The clients of a new leader are the same, and a load
    // that fell to zero with each transfer would attract further moves.
    if (heartbeat.getIntervalMs() > 0) {
      double seconds = heartbeat.getIntervalMs() / 1_000.0;
      load = load.plus(
          heartbeat.getWrittenBytes() / seconds,
          heartbeat.getReadBytes() / seconds,
          heartbeat.getWrittenKeys() / seconds,
          heartbeat.getReadKeys() / seconds);
    }
    return before == null || before.descriptor().epoch().version() == epoch.version()
        ? load
        : load.with(load.recentBytes, load.mean.outdated(), load.splitKey, load.atLimit);
  }

  private RegionLoad with(List<Double> recent, MeanLoad newMean, Bytes key, boolean limit) {
    return new RegionLoad(
        writtenBytes, readBytes, samples, writtenKeys, readKeys, recent, newMean, key, limit);
  }

  /** Returns the load with the rates of one more heartbeat. */
  public RegionLoad plus(double written, double read, double keysWritten, double keysRead) {
    List<Double> recent = new ArrayList<>(recentBytes);
    recent.add(written + read);
    return new RegionLoad(
        smooth(written, writtenBytes),
        smooth(read, readBytes),
        samples + 1,
        smooth(keysWritten, writtenKeys),
        smooth(keysRead, readKeys),
        recent.subList(Math.max(0, recent.size() - RECENT), recent.size()),
        mean.plus(written, read),
        splitKey,
        atLimit);
  }

  private double smooth(double now, double before) {
    return samples == 0 ? now : FRESH * now + (1 - FRESH) * before;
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
