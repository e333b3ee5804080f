package io.quorate.gateway.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.StreamMemory;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One streamed range. A page is read when the transport has accepted the previous one, so one page
 * is in memory. Created for one call. Runs one step at a time, on the SDK's callback threads or the
 * transport's.
 */
final class RangeStream {
  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final KeyRange keys;
  private final RangeOptions options;
  private final ServerCallStreamObserver<RangeStreamResponse> call;
  private final PageReader pages;
  private final StreamMemory memory;
  /** True while a page is read, and permanently after the end of the call. */
  private final AtomicBoolean busy = new AtomicBoolean();

  private long sent;

  RangeStream(
      QuorateClient client,
      ResponseHeaders headers,
      KeyRange keys,
      RangeOptions options,
      ServerCallStreamObserver<RangeStreamResponse> call,
      StreamMemory memory) {
    this.memory = memory;
    this.client = client;
    this.headers = headers;
    this.keys = keys;
    this.options = options;
    this.call = call;
    this.pages = client.pages(keys, options);
  }

  void begin() {
    call.setOnReadyHandler(this::step);
    call.setOnCancelHandler(() -> {
      busy.set(true);
      memory.end();
    });
    busy.set(true);
    Futures.onComplete(memory.reserve(), (reserved, failure) -> {
      if (failure != null) {
        fail(failure);
      } else if (!call.isCancelled()) {
        busy.set(false);
        step();
      }
    });
  }

  private void fail(Throwable failure) {
    memory.end();
    call.onError(EtcdErrors.of(failure));
  }

  private void step() {
    if (!call.isReady() || !busy.compareAndSet(false, true)) {
      return;
    }
    Futures.onComplete(pages.next(), (page, failure) -> {
      if (failure != null) {
        fail(failure);
      } else if (page.filter(RangeResult::more).isPresent()) {
        send(page.get());
      } else {
        finish(page.map(RangeResult::kvs).orElse(List.of()));
      }
    });
  }

  private RangeResponse.Builder part(List<KeyValue> kvs) {
    RangeResponse.Builder part = RangeResponse.newBuilder();
    kvs.forEach(kv -> part.addKvs(KvResponses.keyValue(kv)));
    sent += kvs.size();
    return part;
  }

  private void send(RangeResult page) {
    headers.returned().changed(keys, pages.revision());
    call.onNext(
        RangeStreamResponse.newBuilder().setRangeResponse(part(page.kvs())).build());
    memory.sent();
    busy.set(false);
    step();
  }

  /**
   * Sends the last keys with the header, the count and the {@code more} flag, all at the same
   * revision. Kubernetes reads no message after the one that fills its page.
   */
  private void finish(List<KeyValue> kvs) {
    RangeResponse.Builder part = part(kvs);
    RangeOptions count = RangeOptions.DEFAULT.at(pages.revision()).withCountOnly();
    Futures.onComplete(
        client
            .range(keys, options.timeout().map(count::withTimeout).orElse(count))
            .thenCombine(client.placement().oracle().current(), (counted, now) -> {
              long header = options.revision() == 0 ? pages.revision() : now.revision();
              headers.returned().changed(keys, pages.revision());
              return part.setHeader(headers.at(header))
                  .setCount(counted.count())
                  .setMore(options.limit() > 0 && counted.count() > sent)
                  .build();
            }),
        (last, failure) -> {
          if (failure == null) {
            memory.end();
            call.onNext(RangeStreamResponse.newBuilder().setRangeResponse(last).build());
            call.onCompleted();
          } else {
            fail(failure);
          }
        });
  }
}
