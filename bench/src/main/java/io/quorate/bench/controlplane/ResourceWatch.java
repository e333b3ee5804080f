package io.quorate.bench.controlplane;

import io.grpc.stub.StreamObserver;
import io.quorate.bench.setup.Endpoints;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * One API server's watch of one resource, with previous values, on a stream of its own. After a
 * failure it resumes at the next server. Thread-safe.
 */
final class ResourceWatch {
  private final Endpoints endpoints;
  private final ResourceStore store;
  private final ObjectCache cache;
  private final Recorder delays;
  private final long writesBefore;
  private final CompletableFuture<Void> created = new CompletableFuture<>();
  private long server;
  private long revision;
  private long progress;
  private long events;
  private long wrong;
  private @Nullable String cancelled;
  private @Nullable StreamObserver<WatchRequest> stream;

  /**
   * Starts to watch after a list. No write may be in progress.
   *
   * @param server number of the first server to use
   * @param delays receives the time from each put to its event, in nanoseconds
   */
  ResourceWatch(
      Endpoints endpoints,
      long server,
      ResourceStore store,
      ResourceStore.Listing start,
      Recorder delays) {
    this.endpoints = endpoints;
    this.server = server;
    this.store = store;
    this.cache = start.objects().copy();
    this.revision = start.revision();
    this.delays = delays;
    this.writesBefore = store.writes();
    open();
  }

  CompletableFuture<Void> created() {
    return created;
  }

  /** Requests a progress notification, or resumes the watch if its stream has ended. */
  synchronized void requestProgress() {
    if (stream == null) {
      open();
    } else {
      stream.onNext(WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build());
    }
  }

  private synchronized void open() {
    StreamObserver<WatchRequest> opened = WatchGrpc.newStub(endpoints.channel(server++))
        .withWaitForReady()
        .watch(new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            receive(response, System.nanoTime());
          }

          @Override
          public void onError(Throwable failure) {
            ended();
          }

          @Override
          public void onCompleted() {
            ended();
          }
        });
    stream = opened;
    opened.onNext(WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder()
            .setKey(store.resource().start())
            .setRangeEnd(store.resource().end())
            .setStartRevision(Math.max(revision, progress) + 1)
            .setPrevKv(true))
        .build());
  }

  private synchronized void ended() {
    stream = null;
  }

  private synchronized void receive(WatchResponse response, long now) {
    created.complete(null);
    if (response.getCanceled()) {
      cancelled = "reason '" + response.getCancelReason() + "', compacted revision "
          + response.getCompactRevision();
    } else if (!response.getCreated() && response.getEventsCount() == 0) {
      progress = response.getHeader().getRevision();
    }
    for (Event event : response.getEventsList()) {
      events++;
      if (!cache.apply(event) || event.getKv().getModRevision() < revision) {
        wrong++;
      }
      revision = event.getKv().getModRevision();
      if (event.getType() == Event.EventType.PUT) {
        delays.recordValue(Math.max(0, now - Resource.writtenAt(event.getKv().getValue())));
      }
    }
  }

  synchronized long events() {
    return events;
  }

  /**
   * Returns whether waiting for further events is useless: each acknowledged write has one, or the
   * watch has ended.
   */
  synchronized boolean isComplete() {
    return missing() <= 0 || cancelled != null;
  }

  synchronized boolean matches(ObjectCache listed) {
    return cache.differences(listed) == 0;
  }

  /** Describes the errors of this watch. The list must be read after the last write. */
  synchronized List<String> violations(ObjectCache listed) {
    List<String> found = new ArrayList<>();
    if (cancelled != null) {
      found.add("was cancelled: " + cancelled);
    }
    if (missing() > 0) {
      found.add("lacks the events of " + missing() + " acknowledged writes");
    }
    if (wrong > 0) {
      found.add("has " + wrong + " events that are out of order or have a wrong previous value");
    }
    if (!matches(listed)) {
      found.add("differs from the last list in " + cache.differences(listed) + " objects");
    }
    return found.stream()
        .map(what -> "a watch of " + store.resource().prefix() + " " + what)
        .toList();
  }

  /**
   * Expired objects and writes with an unknown outcome have events too, so the result may be
   * negative.
   */
  private long missing() {
    return store.writes() - writesBefore - events;
  }
}
