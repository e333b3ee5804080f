package io.quorate.client.watch;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.client.RefusedException;
import io.quorate.client.retry.Failure;
import io.quorate.client.store.LeaderSearch;
import io.quorate.client.store.SilenceMonitor;
import io.quorate.client.store.StoreLink;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.StatusRule;
import io.quorate.memory.ShrinkingMap;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.WatchErrors;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchCreate;
import io.quorate.proto.WatchRequest;
import io.quorate.proto.WatchResponse;
import io.quorate.proto.WatchResponseBatch;
import io.quorate.proto.WatchServiceGrpc;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One stream to a store, shared by all region watches of a client on it. Owned by
 * {@link WatchClient}. Confined to its loop. Messages are always read immediately. A region watch
 * with full buffers is cancelled and started again later.
 */
final class WatchStream {
  /** Receives the responses to one region watch. */
  interface ResponseHandler {
    void onResponse(WatchResponse response);

    /**
     * No event at or below the revision will follow on the created watches of the group. Only one
     * of its members is called.
     */
    void onGroupResolved(Group group, long revision);

    void broken(Failure failure);

    /** The store has no memory for the watch. */
    void onNoMemory(RegionError error);

    /** Returns the region of the watch. */
    Optional<RegionDescriptor> region();

    /** Called while the store is silent. The watch leaves if another store can serve it. */
    void onSilent();

    /** The stream has ended with a status that every retry would receive. */
    void onRefused(RefusedException refusal);
  }

  /**
   * The region watches of one session on this stream. The store reports one resolved revision for
   * all of them.
   */
  static final class Group {
    private final Map<Long, ResponseHandler> members = new LinkedHashMap<>();
    private final Frontier.Shared<WatchMerge.Part> parts = new Frontier.Shared<>();
    /** The member that sent the pending request; 0 if none is pending. */
    private long requestedBy;

    private long respondedNanos = System.nanoTime();

    Frontier.Shared<WatchMerge.Part> parts() {
      return parts;
    }

    /** Returns the time of the last response, or of the group's creation. */
    long respondedNanos() {
      return respondedNanos;
    }
  }

  private final StoreDescriptor store;
  private final LoopChannel channel;
  private final StoreLink link;
  private final SilenceMonitor silence;
  private final Runnable afterMessage;
  private final Map<Long, ResponseHandler> responseHandlers = new ShrinkingMap<>();
  private final Map<Long, Group> groups = new ShrinkingMap<>();
  private final Map<Long, Long> groupOfWatch = new ShrinkingMap<>();
  private final PendingRequests pendingRequests = new PendingRequests();
  private @Nullable ClientCall<WatchRequest, WatchResponseBatch> call;
  private int generation;
  private boolean envelopeSent;
  private boolean flushing;
  private long lastId;
  private long receivedNanos = System.nanoTime();

  /**
   * @param channel closed with this stream
   * @param envelope sent with the first message
   * @param afterMessage called after all handlers have processed a message
   */
  WatchStream(
      StoreDescriptor store,
      LoopChannel channel,
      Envelope envelope,
      LeaderSearch search,
      Runnable afterMessage) {
    this.store = store;
    this.channel = channel;
    this.link = new StoreLink(channel, envelope);
    this.silence = SilenceMonitor.ofWatches(store.id(), link, search, new OpenWatches());
    this.afterMessage = afterMessage;
  }

  StoreDescriptor store() {
    return store;
  }

  /** Starts a region watch and returns its id on this stream. */
  long create(WatchCreate.Builder create, ResponseHandler responseHandler) {
    if (responseHandlers.isEmpty()) {
      silence.onWaiting(System.nanoTime());
    }
    long id = ++lastId;
    responseHandlers.put(id, responseHandler);
    if (create.getGroup() != 0) {
      groups
          .computeIfAbsent(create.getGroup(), any -> new Group())
          .members
          .put(id, responseHandler);
      groupOfWatch.put(id, create.getGroup());
    }
    pendingRequests.create(create.setWatchId(id).build());
    flushLater();
    return id;
  }

  /** Returns the group of a region watch; null if it has none. */
  @Nullable
  Group groupOf(long id) {
    return groups.get(groupOfWatch.getOrDefault(id, 0L));
  }

  /** Returns whether a creation waits behind others, and the store has responded since a time. */
  boolean isQueuedAndAdvancing(long id, long sinceNanos) {
    return receivedNanos - sinceNanos > 0 && pendingRequests.isQueued(id);
  }

  /** Ends a region watch. Its handler receives nothing more. */
  void cancel(long id) {
    if (remove(id) != null) {
      pendingRequests.cancel(id);
      flushLater();
    }
  }

  /** Requests the resolved revision of a region watch. */
  void requestResolvedRevision(long id) {
    pendingRequests.progress(id);
    flushLater();
  }

  /**
   * Requests the resolved revision of a region watch's group, unless a request is pending.
   *
   * @param revision that the session waits for
   * @return false if the watch is alone in its group, and must ask for itself
   */
  boolean requestGroupProgress(long id, long revision) {
    long number = groupOfWatch.getOrDefault(id, 0L);
    Group group = groups.get(number);
    if (group == null || group.members.size() == 1) {
      return false;
    }
    if (group.requestedBy == 0) {
      group.requestedBy = id;
      pendingRequests.progress(
          GroupProgress.newBuilder().setGroup(number).setRevision(revision).build());
      flushLater();
    }
    return true;
  }

  private void onGroupProgress(GroupProgress progress) {
    Group group = groups.get(progress.getGroup());
    if (group != null) {
      group.requestedBy = 0;
      group.respondedNanos = System.nanoTime();
      group.members.values().iterator().next().onGroupResolved(group, progress.getRevision());
    }
  }

  private @Nullable ResponseHandler remove(long id) {
    Long number = groupOfWatch.remove(id);
    Group group = number == null ? null : groups.get(number);
    if (group != null) {
      group.members.remove(id);
      // The store does not answer if it has ended all created watches of the group before the
      // request arrives.
      group.requestedBy = group.requestedBy == id ? 0 : group.requestedBy;
      if (group.members.isEmpty()) {
        groups.remove(number);
      }
    }
    return responseHandlers.remove(id);
  }

  private void removeAll() {
    responseHandlers.clear();
    groups.clear();
    groupOfWatch.clear();
  }

  void close() {
    end("closed");
    removeAll();
    channel.close();
  }

  private void flushLater() {
    if (!flushing) {
      flushing = true;
      channel.loop().execute(this::flush);
    }
  }

  private void flush() {
    flushing = false;
    if (pendingRequests.isEmpty()) {
      return;
    }
    ClientCall<WatchRequest, WatchResponseBatch> current = call;
    if (current == null) {
      if (responseHandlers.isEmpty()) {
        pendingRequests.clear();
        return;
      }
      current = open();
    }
    while (current.isReady() && !pendingRequests.isEmpty()) {
      WatchRequest.Builder message = pendingRequests.take();
      if (!envelopeSent) {
        envelopeSent = true;
        message.setEnvelope(link.envelope());
      }
      current.sendMessage(message.build());
    }
  }

  private ClientCall<WatchRequest, WatchResponseBatch> open() {
    channel.channel().resetConnectBackoff();
    ClientCall<WatchRequest, WatchResponseBatch> opening =
        channel.channel().newCall(WatchServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call = opening;
    envelopeSent = false;
    opening.start(new Listener(++generation), new Metadata());
    opening.request(2);
    return opening;
  }

  private void end(String reason) {
    generation++;
    ClientCall<WatchRequest, WatchResponseBatch> old = call;
    call = null;
    pendingRequests.clear();
    if (old != null) {
      old.cancel(reason, null);
    }
  }

  private void broken(Status status) {
    String description = status.getDescription();
    String reason = status.getCode() + (description == null ? "" : " " + description);
    end(reason);
    if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
      link.onMisdirected();
    }
    List<ResponseHandler> handlers = List.copyOf(responseHandlers.values());
    removeAll();
    String message = "store " + store.id() + " at " + store.clientAddress() + ": " + reason;
    if (!StatusRule.canRetry(status)) {
      RefusedException refusal = new RefusedException(
          RefusalCode.PERMISSION_DENIED,
          AuthError.ofLogin(description).map(AuthError::text).orElse(message));
      handlers.forEach(responseHandler -> responseHandler.onRefused(refusal));
      afterMessage.run();
      return;
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      // A store that has no room for the stream has none for its watches.
      RegionError error = Wire.error(WatchErrors.noMemory(message));
      handlers.forEach(responseHandler -> responseHandler.onNoMemory(error));
    } else {
      Failure failure = new Failure.Broken(/* sent= */ true, message);
      handlers.forEach(responseHandler -> responseHandler.broken(failure));
    }
    afterMessage.run();
  }

  private final class OpenWatches implements SilenceMonitor.Waiters {
    @Override
    public boolean isEmpty() {
      return responseHandlers.isEmpty();
    }

    @Override
    public Collection<RegionDescriptor> regions() {
      Map<RegionId, RegionDescriptor> regions = new HashMap<>();
      responseHandlers
          .values()
          .forEach(watch -> watch.region().ifPresent(region -> regions.put(region.id(), region)));
      return regions.values();
    }

    @Override
    public void redirect() {
      List.copyOf(responseHandlers.values()).forEach(ResponseHandler::onSilent);
    }
  }

  /** Handles the events of one generation of the stream. Events of older ones are ignored. */
  private final class Listener extends ClientCall.Listener<WatchResponseBatch> {
    private final int ownGeneration;

    Listener(int ownGeneration) {
      this.ownGeneration = ownGeneration;
    }

    @Override
    public void onReady() {
      if (ownGeneration == generation) {
        flush();
      }
    }

    @Override
    public void onMessage(WatchResponseBatch batch) {
      ClientCall<WatchRequest, WatchResponseBatch> current = call;
      if (ownGeneration != generation || current == null) {
        return;
      }
      current.request(1);
      receivedNanos = System.nanoTime();
      silence.onReceived(receivedNanos);
      for (WatchResponse response : batch.getResponsesList()) {
        if (response.hasGroupProgress()) {
          onGroupProgress(response.getGroupProgress());
          continue;
        }
        pendingRequests.onResponse(response.getWatchId());
        boolean last = response.getEndCase() != WatchResponse.EndCase.END_NOT_SET;
        ResponseHandler responseHandler =
            last ? remove(response.getWatchId()) : responseHandlers.get(response.getWatchId());
        if (responseHandler != null) {
          responseHandler.onResponse(response);
        }
      }
      if (!pendingRequests.isEmpty()) {
        flushLater();
      }
      afterMessage.run();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (ownGeneration == generation) {
        broken(status);
      }
    }
  }
}
