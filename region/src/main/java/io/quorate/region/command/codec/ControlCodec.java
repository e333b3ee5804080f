package io.quorate.region.command.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.ForgetRollbacks;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.command.Split;
import io.quorate.region.command.VerifyChecksum;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes log entries that control the region: {@code format ‖ rule version ‖ kind ‖ fields ‖
 * checksum}. Such an entry contains nothing else. Stateless.
 */
public final class ControlCodec {
  /** First byte of a control entry. Differs from {@link LogCodec#FORMAT}. */
  static final int FORMAT = 2;

  private static final int SPLIT = 1;
  private static final int COMPUTE_SUM = 2;
  private static final int VERIFY_SUM = 3;
  private static final int COMPUTE_FULL_SUM = 4;
  private static final int ADVANCE_GC_SAFE_POINT = 20;
  private static final int RAISE_EPOCH = 21;
  private static final int FORGET_ROLLBACKS = 22;
  private static final int NAMESPACE_SPLIT = 30;
  private static final int MERGE_PREPARE = 10;
  private static final int MERGE_FREEZE = 11;
  private static final int MERGE_THAW = 12;
  private static final int MERGE_COMMIT = 13;
  private static final int MERGE_ABORT = 14;
  private static final int MERGE_COMMIT_DISCARDING = 15;
  private static final int MERGE_COMMIT_RENEWING = 16;

  private ControlCodec() {}

  /** Returns whether the log entry is a control entry. */
  public static boolean isControl(byte[] entry) {
    return entry.length > 0 && entry[0] == FORMAT;
  }

  public static byte[] encode(Split split) {
    ByteWriter out = begin(
            split.startsNamespaces() ? NAMESPACE_SPLIT : SPLIT,
            64 * (1 + split.newRegions().size()))
        .putVarint(split.expected().version())
        .putVarint(split.expected().membership())
        .putVarint(split.newRegions().size());
    for (Split.NewRegion newRegion : split.newRegions()) {
      out.putBytes(newRegion.end())
          .putVarint(newRegion.region().value())
          .putVarint(newRegion.replicas().size());
      newRegion.replicas().forEach(out::putVarint);
    }
    return end(out);
  }

  public static byte[] encode(ComputeChecksum sum) {
    return end(begin(sum.full() ? COMPUTE_FULL_SUM : COMPUTE_SUM, 32).putVarint(sum.revision()));
  }

  public static byte[] encode(VerifyChecksum sum) {
    return end(
        begin(VERIFY_SUM, 48).putVarint(sum.index()).putLong(sum.sum()).putVarint(sum.count()));
  }

  public static byte[] encode(AdvanceGcSafePoint gcSafePoint) {
    return end(begin(ADVANCE_GC_SAFE_POINT, 32).putVarint(gcSafePoint.revision()));
  }

  public static byte[] encode(ForgetRollbacks forget) {
    return end(begin(FORGET_ROLLBACKS, 32).putVarint(forget.start()));
  }

  public static byte[] encode(RaiseEpoch raise) {
    return end(epoch(begin(RAISE_EPOCH, 32), raise.least()));
  }

  public static byte[] encode(MergeStep step) {
    return switch (step) {
      case MergeStep.Prepare prepare ->
        end(region(epoch(begin(MERGE_PREPARE, 256), prepare.expected()), prepare.right()));
      case MergeStep.Freeze freeze ->
        end(epoch(begin(MERGE_FREEZE, 64), freeze.expected())
            .putVarint(freeze.left().value())
            .putVarint(freeze.generation()));
      case MergeStep.Thaw thaw ->
        end(begin(MERGE_THAW, 32).putVarint(thaw.left().value()).putVarint(thaw.generation()));
      case MergeStep.Commit commit -> end(begin(MERGE_COMMIT, 32).putVarint(commit.generation()));
      case MergeStep.CommitDiscarding commit ->
        end(begin(MERGE_COMMIT_DISCARDING, 32).putVarint(commit.generation()));
      case MergeStep.CommitRenewing commit ->
        end(begin(MERGE_COMMIT_RENEWING, 32).putVarint(commit.generation()));
      case MergeStep.Abort abort -> end(begin(MERGE_ABORT, 32).putVarint(abort.generation()));
    };
  }

  private static ByteWriter epoch(ByteWriter out, RegionEpoch epoch) {
    return out.putVarint(epoch.version()).putVarint(epoch.membership());
  }

  private static RegionEpoch readEpoch(ByteReader in) {
    return new RegionEpoch(in.takeVarint(), in.takeVarint());
  }

  private static ByteWriter region(ByteWriter out, RegionDescriptor region) {
    return out.putBytes(Bytes.wrap(Wire.region(region).toByteArray()));
  }

  private static RegionDescriptor readRegion(ByteReader in) {
    try {
      return Wire.region(
          io.quorate.proto.RegionDescriptor.parseFrom(in.takeBytes().unsafeArray()));
    } catch (InvalidProtocolBufferException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }

  private static ByteWriter begin(int kind, int estimate) {
    return new ByteWriter(estimate).putByte(FORMAT).putVarint(LogCommands.RULES).putByte(kind);
  }

  private static byte[] end(ByteWriter out) {
    return out.putChecksum(0).toByteArray();
  }

  /**
   * Decodes a control entry.
   *
   * @throws IllegalStateException if it is corrupt, or has a rule version or kind that this build
   *     does not support
   */
  public static RegionEntry decode(byte[] entry) {
    ByteReader in = new ByteReader(entry, "log entry");
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    in.checkWhole();
    long rules = in.takeVarint();
    if (rules != LogCommands.RULES) {
      throw in.corrupt(
          "rule version " + rules + " is not supported by this version; run a newer one");
    }
    int kind = in.takeByte();
    RegionEntry read = switch (kind) {
      case SPLIT, NAMESPACE_SPLIT -> readSplit(in, kind == NAMESPACE_SPLIT);
      case COMPUTE_SUM, COMPUTE_FULL_SUM ->
        new ComputeChecksum(in.takeVarint(), kind == COMPUTE_FULL_SUM);
      case VERIFY_SUM -> new VerifyChecksum(in.takeVarint(), in.takeLong(), in.takeVarint());
      case ADVANCE_GC_SAFE_POINT -> new AdvanceGcSafePoint(in.takeVarint());
      case FORGET_ROLLBACKS -> new ForgetRollbacks(in.takeVarint());
      case RAISE_EPOCH -> new RaiseEpoch(readEpoch(in));
      case MERGE_PREPARE -> new MergeStep.Prepare(readEpoch(in), readRegion(in));
      case MERGE_FREEZE ->
        new MergeStep.Freeze(readEpoch(in), new RegionId(in.takeVarint()), in.takeVarint());
      case MERGE_THAW -> new MergeStep.Thaw(new RegionId(in.takeVarint()), in.takeVarint());
      case MERGE_COMMIT -> new MergeStep.Commit(in.takeVarint());
      case MERGE_COMMIT_DISCARDING -> new MergeStep.CommitDiscarding(in.takeVarint());
      case MERGE_COMMIT_RENEWING -> new MergeStep.CommitRenewing(in.takeVarint());
      case MERGE_ABORT -> new MergeStep.Abort(in.takeVarint());
      default ->
        throw in.corrupt("kind " + kind + " is not supported by this version; run a newer one");
    };
    if (!in.isDone()) {
      throw in.corrupt("unexpected trailing bytes");
    }
    return read;
  }

  private static Split readSplit(ByteReader in, boolean startsNamespaces) {
    RegionEpoch expected = readEpoch(in);
    int count = in.takeCount();
    List<Split.NewRegion> newRegions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes end = in.takeBytes();
      RegionId region = new RegionId(in.takeVarint());
      int peers = in.takeCount();
      List<Long> replicas = new ArrayList<>(peers);
      for (int peer = 0; peer < peers; peer++) {
        replicas.add(in.takeVarint());
      }
      newRegions.add(new Split.NewRegion(end, region, replicas));
    }
    return new Split(expected, newRegions, startsNamespaces);
  }
}
