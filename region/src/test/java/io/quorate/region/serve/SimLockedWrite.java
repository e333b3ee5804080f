package io.quorate.region.serve;

import com.google.protobuf.ByteString;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Resolution;
import io.quorate.proto.ResolveLocksRequest;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import java.nio.ByteBuffer;

/**
 * One key of a slow transaction over several regions, whose primary is elsewhere. It locks the key,
 * takes a commit revision, and releases the lock much later.
 */
final class SimLockedWrite {
  private static final long MILLISECOND = 1_000_000;
  private static final int TIMEOUT_MILLIS = 200;

  private final SimRegions cluster;
  private final Bytes key;
  private final ByteString id;
  private boolean decided;
  private boolean released;
  private boolean committed;

  SimLockedWrite(SimRegions cluster, Bytes key, long number) {
    this.cluster = cluster;
    this.key = key;
    this.id =
        ByteString.copyFrom(ByteBuffer.allocate(16).putLong(1).putLong(number).array());
  }

  boolean isCommitted() {
    return committed;
  }

  void start() {
    PrewriteRequest.Builder prewrite = PrewriteRequest.newBuilder()
        .setTxnId(id)
        .setStartRevision(cluster.oracle.revision())
        .setPrimary(ByteString.copyFromUtf8("primary"))
        .setTtlMs(60_000)
        .addMutations(TxnMutation.newBuilder()
            .setKey(key.toByteString())
            .setBlind(true)
            .setPut(TxnPut.newBuilder().setValue(id)));
    cluster.send(key, request().setPrewrite(prewrite), response -> {
      if (response.hasPrewrite()) {
        Futures.onComplete(
            cluster.oracle.port(0).next(1),
            (revisions, failure) -> decide(revisions == null ? 0 : revisions.first()));
      }
    });
    cluster.scheduler.after(2 * TIMEOUT_MILLIS * MILLISECOND, () -> decide(0));
  }

  /** @param revision 0 rolls back */
  private void decide(long revision) {
    if (!decided) {
      decided = true;
      cluster.scheduler.after(
          cluster.scheduler.pick(0, 600 * MILLISECOND), () -> release(revision));
    }
  }

  private void release(long revision) {
    if (released) {
      return;
    }
    Resolution.Builder resolution =
        Resolution.newBuilder().setTxnId(id).addRanges(Wire.range(KeyRange.single(key)));
    cluster.send(
        key,
        request()
            .setResolveLocks(ResolveLocksRequest.newBuilder()
                .addResolutions(
                    revision == 0
                        ? resolution.setRolledBack(true)
                        : resolution.setCommitted(revision))),
        response -> {
          released |= response.hasResolveLocks();
          committed = released && revision != 0;
        });
    cluster.scheduler.after(TIMEOUT_MILLIS * MILLISECOND, () -> release(revision));
  }

  private static Request.Builder request() {
    return Request.newBuilder().setRequestId(1).setTimeoutMs(TIMEOUT_MILLIS);
  }
}
