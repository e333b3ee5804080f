package io.quorate.soak.outage;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads all keys in one range request of the etcd API, like {@code etcdctl get '' --prefix}.
 * Thread-safe.
 */
final class LargeRangeClient {
  private static final long REQUEST_SECONDS = 30;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final List<ManagedChannel> stores;
  private final OutcomeCounts counts;

  LargeRangeClient(List<ManagedChannel> stores, OutcomeCounts counts) {
    this.stores = stores;
    this.counts = counts;
  }

  /**
   * Sends one range request to the store of that turn. Every fourth request also reads the values.
   */
  void step(int iteration) {
    RangeRequest all = RangeRequest.newBuilder()
        .setKey(ZERO)
        .setRangeEnd(ZERO)
        .setKeysOnly(iteration % 4 != 0)
        .build();
    try {
      RangeResponse range = KVGrpc.newBlockingStub(stores.get(iteration % stores.size()))
          .withDeadlineAfter(REQUEST_SECONDS, TimeUnit.SECONDS)
          .range(all);
      counts.add("large_ranges", 1);
      counts.add("large_range_keys", range.getKvsCount());
    } catch (StatusRuntimeException e) {
      counts.failed("large_ranges", e.getStatus());
    }
  }
}
