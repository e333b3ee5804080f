package io.quorate.soak.outage;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Watches all keys over the etcd API and never reads an event. Thread-safe. */
final class StalledWatchers {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final List<ManagedChannel> stores;
  private final int wanted;
  private final OutcomeCounts counts;
  private final AtomicInteger open = new AtomicInteger();

  StalledWatchers(List<ManagedChannel> stores, int wanted, OutcomeCounts counts) {
    this.stores = stores;
    this.wanted = wanted;
    this.counts = counts;
  }

  /** Opens new watches until the wanted number is reached. */
  void step(int iteration) {
    for (int at = iteration; open.get() < wanted; at++) {
      open.incrementAndGet();
      counts.add("stalled_watches", 1);
      WatchGrpc.newStub(stores.get(at % stores.size())).watch(new Stalled());
    }
  }

  /** Requests only the first response, which confirms the watch. */
  private final class Stalled implements ClientResponseObserver<WatchRequest, WatchResponse> {
    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> call) {
      call.disableAutoRequestWithInitial(1);
      call.setOnReadyHandler(new Runnable() {
        private boolean sent;

        @Override
        public void run() {
          if (!sent) {
            sent = true;
            call.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                    .setKey(ZERO)
                    .setRangeEnd(ZERO)
                    .setPrevKv(true))
                .build());
          }
        }
      });
    }

    @Override
    public void onNext(WatchResponse confirmed) {}

    @Override
    public void onError(Throwable failure) {
      counts.failed("stalled_watches", Status.fromThrowable(failure));
      open.decrementAndGet();
    }

    @Override
    public void onCompleted() {
      open.decrementAndGet();
    }
  }
}
