package io.quorate.soak.outage;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Puts many values of 1 MB at once over the etcd API, and remembers the newest acknowledged
 * revision of each key. Not thread-safe.
 */
final class PutStorm {
  private static final int KEYS = 32;
  private static final int VALUE_BYTES = 1_000_000;
  private static final long REQUEST_SECONDS = 20;

  private final List<ManagedChannel> stores;
  private final OutcomeCounts counts;
  private final long[] acked = new long[KEYS];

  PutStorm(List<ManagedChannel> stores, OutcomeCounts counts) {
    this.stores = stores;
    this.counts = counts;
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("0storm/" + number);
  }

  /** Puts all keys at once to the store of that turn, and waits for the responses. */
  void step(int iteration) {
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(stores.get(iteration % stores.size()))
        .withDeadlineAfter(REQUEST_SECONDS, TimeUnit.SECONDS);
    byte[] value = new byte[VALUE_BYTES];
    List<ListenableFuture<PutResponse>> puts = new ArrayList<>();
    for (int number = 0; number < KEYS; number++) {
      // Random values cannot be compressed, so they use their full size on disk.
      new SplittableRandom(iteration * (long) KEYS + number).nextBytes(value);
      puts.add(stub.put(PutRequest.newBuilder()
          .setKey(key(number))
          .setValue(ByteString.copyFrom(value))
          .build()));
    }
    for (int number = 0; number < KEYS; number++) {
      try {
        acked[number] =
            Math.max(acked[number], puts.get(number).get().getHeader().getRevision());
        counts.add("storm_puts", 1);
      } catch (ExecutionException e) {
        counts.failed("storm_puts", Status.fromThrowable(e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /**
   * Returns the acknowledged puts that the cluster has lost. Call it after the last {@link #step}.
   */
  List<String> lost() {
    List<String> lost = new ArrayList<>();
    for (int number = 0; number < KEYS; number++) {
      RangeResponse found = KVGrpc.newBlockingStub(stores.get(0))
          .withDeadlineAfter(REQUEST_SECONDS, TimeUnit.SECONDS)
          .range(RangeRequest.newBuilder().setKey(key(number)).setKeysOnly(true).build());
      long revision = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
      if (revision < acked[number]) {
        lost.add("lost: put of " + key(number).toStringUtf8() + " at revision " + acked[number]
            + ", the key holds revision " + revision);
      }
    }
    return lost;
  }
}
