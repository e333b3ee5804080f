package io.quorate.soak.watch;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.client.KeyValue;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches on one stream of etcd's API. Like etcd's Go client, each resumes after its last event or
 * the last progress notification when the stream has ended, at the next store. Thread-safe.
 */
final class EtcdWatchers {
  private static final long NO_WATCH = -1;

  private final List<ManagedChannel> stores;
  private final List<Member> members = new ArrayList<>();

  // Guarded by this.
  private @Nullable ClientCallStreamObserver<WatchRequest> stream;
  private int opened;
  private long notifications;
  private @Nullable String failure;
  private boolean closed;

  EtcdWatchers(List<ManagedChannel> stores) {
    this.stores = stores;
  }

  /**
   * Adds a watch. The stream is opened by the first progress request, so all watches must be added
   * before.
   */
  synchronized Watcher add(KeyRange range, WatchedRecord record) {
    Member member = new Member(range, record);
    members.add(member);
    return member;
  }

  synchronized long notifications() {
    return notifications;
  }

  private synchronized void requestProgress() {
    if (closed) {
      return;
    }
    ClientCallStreamObserver<WatchRequest> open = stream == null ? open() : stream;
    if (open.isReady()) {
      open.onNext(WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build());
    }
  }

  private ClientCallStreamObserver<WatchRequest> open() {
    ManagedChannel store = stores.get(opened++ % stores.size());
    var open =
        (ClientCallStreamObserver<WatchRequest>) WatchGrpc.newStub(store).watch(new Responses());
    stream = open;
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      Bytes lowest = Bytes.wrap(new byte[1]);
      open.onNext(WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder()
              .setWatchId(i + 1L)
              .setKey(member.range.start().toByteString())
              .setRangeEnd(
                  (member.range.isUnbounded() ? lowest : member.range.end()).toByteString())
              .setStartRevision(member.record.frontier() + 1))
          .build());
    }
    return open;
  }

  private synchronized void close() {
    closed = true;
    if (stream != null) {
      stream.cancel("the round is over", null);
    }
  }

  private static WatchEvent event(Event event) {
    var kv = event.getKv();
    return new WatchEvent(
        event.getType() == Event.EventType.PUT ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE,
        new KeyValue(
            Bytes.of(kv.getKey()),
            Bytes.of(kv.getValue()),
            kv.getCreateRevision(),
            kv.getModRevision(),
            kv.getVersion(),
            kv.getLease()),
        Optional.empty());
  }

  private final class Responses implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      synchronized (EtcdWatchers.this) {
        if (response.getCanceled()) {
          failure = "a watch of etcd's API was cancelled: " + response;
        } else if (response.getWatchId() == NO_WATCH) {
          // Each record checks the revision against its earlier and later events.
          notifications++;
          WatchUpdate progress = new WatchUpdate(List.of(), response.getHeader().getRevision());
          members.forEach(member -> member.record.take(progress));
        } else if (response.getEventsCount() > 0) {
          List<WatchEvent> events =
              response.getEventsList().stream().map(EtcdWatchers::event).toList();
          members
              .get((int) response.getWatchId() - 1)
              .record
              .take(new WatchUpdate(events, events.get(events.size() - 1).revision()));
        }
      }
    }

    @Override
    public void onError(Throwable cause) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      synchronized (EtcdWatchers.this) {
        stream = null;
      }
    }
  }

  private final class Member implements Watcher {
    private final KeyRange range;
    private final WatchedRecord record;

    Member(KeyRange range, WatchedRecord record) {
      this.range = range;
      this.record = record;
    }

    @Override
    public KeyRange range() {
      return range;
    }

    @Override
    public WatchedRecord record() {
      return record;
    }

    @Override
    public void requestProgress() {
      EtcdWatchers.this.requestProgress();
    }

    @Override
    public @Nullable String failure() {
      synchronized (EtcdWatchers.this) {
        return failure;
      }
    }

    @Override
    public void close() {
      EtcdWatchers.this.close();
    }
  }
}
