package io.quorate.region.serve.lease;

import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.LeaseKeepAliveRequest;
import io.quorate.proto.LeaseKeepAliveResponse;
import io.quorate.proto.LeaseListResponse;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.InternalCommands;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.wire.LeaseMessages;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers keep-alives and the other queries about the leases of a region. It has no state:
 * {@link LeaseLoop} owns the deadlines, and passes those of the current term. Runs on the region's
 * mailbox.
 */
final class LeaseQueries {
  private final RegionContext context;
  private final RegionStore store;
  private final SharedLeaseContext shared;
  private final InternalCommands commands;
  private final Runnable onTrackerChanged;

  LeaseQueries(
      RegionContext context,
      SharedLeaseContext shared,
      InternalCommands commands,
      Runnable onTrackerChanged) {
    this.context = context;
    this.store = context.store();
    this.shared = shared;
    this.commands = commands;
    this.onTrackerChanged = onTrackerChanged;
  }

  void respond(LeaseExpiryTracker tracker, Call call) {
    Request message = call.request().message();
    if (message.getLeaseKeepAlive().getRemaining() > 0) {
      hold(tracker, call);
      return;
    }
    context.read(call, () -> response(tracker, call)).ifPresent(call::respond);
    onTrackerChanged.run();
  }

  private Response.Builder response(LeaseExpiryTracker tracker, Call call) {
    Request message = call.request().message();
    Response.Builder response = Response.newBuilder();
    switch (message.getBodyCase()) {
      case LEASE_KEEP_ALIVE ->
        response.setLeaseKeepAlive(keepAlive(tracker, message.getLeaseKeepAlive()));
      case LEASE_TIME_TO_LIVE -> {
        long id = message.getLeaseTimeToLive().getId();
        // Only the stored record has the ranges in which the keys of the lease are found.
        LeaseRecord lease = tracker.lease(id) == null ? null : store.leases().owned(id);
        response.setLeaseTimeToLive(
            LeaseMessages.timeToLive(lease, tracker.secondsLeft(id, context.now())));
      }
      case LEASE_LIST -> response.setLeaseList(list(tracker, message));
      case LEASE_KEYS ->
        response = LeaseKeyListing.read(
            store,
            message.getLeaseKeys(),
            limit(message.getLeaseKeys().getLimit()),
            call.pastTxns());
      default -> throw new IllegalStateException("not a lease request: " + message.getBodyCase());
    }
    return response;
  }

  private LeaseKeepAliveResponse keepAlive(
      LeaseExpiryTracker tracker, LeaseKeepAliveRequest request) {
    LeaseKeepAliveResponse.Builder reply = LeaseKeepAliveResponse.newBuilder();
    List<LeaseOwnerCommand.Checkpoint.Entry> back = new ArrayList<>(0);
    long now = context.now();
    for (int i = 0; i < request.getIdsCount(); i++) {
      long id = request.getIds(i);
      LeaseExpiryTracker.Renewal renewal = namesAnotherGrant(tracker, request, i)
          ? LeaseExpiryTracker.Renewal.GONE
          : tracker.renew(id, shared.readUpTo(now), now);
      shared.count(
          SharedLeaseContext.Count.KEPT_ALIVE,
          renewal == LeaseExpiryTracker.Renewal.RENEWED ? 1 : 0);
      LeaseRecord lease = tracker.lease(id);
      if (renewal == LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT && lease != null) {
        back.add(new LeaseOwnerCommand.Checkpoint.Entry(id, lease.grantRevision(), 0));
      }
      reply.addTtls(
          switch (renewal) {
            case RENEWED -> lease == null ? 0 : lease.ttl();
            case GONE -> 0;
            case CLEAR_CHECKPOINT, LATER -> -1;
          });
    }
    if (!back.isEmpty()) {
      commands.submit(
          new LeaseOwnerCommand.Checkpoint(context.term(), back),
          response -> back.forEach(checkpoint -> tracker.onCheckpointCleared(
              checkpoint.id(), checkpoint.grantRevision(), response.hasLease())));
    }
    return reply.build();
  }

  private static boolean namesAnotherGrant(
      LeaseExpiryTracker tracker, LeaseKeepAliveRequest request, int place) {
    long named = request.getGrantRevisionsCount() == 0 ? 0 : request.getGrantRevisions(place);
    LeaseRecord lease = tracker.lease(request.getIds(place));
    return named != 0 && lease != null && lease.grantRevision() != named;
  }

  /** Sets the remaining time of leases. The response follows when the log has it. */
  private void hold(LeaseExpiryTracker tracker, Call call) {
    LeaseKeepAliveRequest message = call.request().message().getLeaseKeepAlive();
    long seconds = message.getRemaining();
    LeaseKeepAliveResponse.Builder response =
        LeaseKeepAliveResponse.newBuilder().setRemaining(seconds);
    List<LeaseOwnerCommand.Checkpoint.Entry> checkpoints = new ArrayList<>();
    for (int i = 0; i < message.getIdsCount(); i++) {
      long id = message.getIds(i);
      LeaseExpiryTracker.Renewal renewal = namesAnotherGrant(tracker, message, i)
          ? LeaseExpiryTracker.Renewal.GONE
          : tracker.hold(id, seconds, context.now());
      LeaseRecord lease = tracker.lease(id);
      if (renewal == LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT && lease != null) {
        checkpoints.add(new LeaseOwnerCommand.Checkpoint.Entry(id, lease.grantRevision(), seconds));
      }
      response.addTtls(
          switch (renewal) {
            case CLEAR_CHECKPOINT -> seconds;
            case RENEWED -> Math.max(1, tracker.secondsLeft(id, context.now()));
            case GONE -> 0;
            case LATER -> -1;
          });
    }
    if (!context.ownsKeys(call)) {
      checkpoints.forEach(checkpoint ->
          tracker.onCheckpointEnded(checkpoint.id(), checkpoint.grantRevision(), false));
      call.fail(context.errors().epochMismatch());
    } else if (checkpoints.isEmpty()) {
      call.respond(Response.newBuilder().setLeaseKeepAlive(response));
    } else {
      commands.submit(new LeaseOwnerCommand.Checkpoint(context.term(), checkpoints), outcome -> {
        if (outcome.hasLease()) {
          for (LeaseOwnerCommand.Checkpoint.Entry checkpoint : checkpoints) {
            if (!tracker.held(
                checkpoint.id(), checkpoint.grantRevision(), seconds, context.now())) {
              response.setTtls(message.getIdsList().indexOf(checkpoint.id()), -1);
            }
          }
          call.respond(Response.newBuilder().setLeaseKeepAlive(response));
        } else {
          boolean mayExist = !LeaseMessages.isRefused(outcome);
          checkpoints.forEach(checkpoint ->
              tracker.onCheckpointEnded(checkpoint.id(), checkpoint.grantRevision(), mayExist));
          call.fail(context.errors().unavailable("remaining time not recorded; retry"));
        }
        onTrackerChanged.run();
      });
    }
  }

  private LeaseListResponse list(LeaseExpiryTracker tracker, Request message) {
    int limit = limit(message.getLeaseList().getLimit());
    KeyRange range = Wire.range(message.getLeaseList().getRange());
    List<LeaseRecord> found = store.leaseRecords().owned(range, limit + 1);
    LeaseListResponse.Builder response =
        LeaseListResponse.newBuilder().setMore(found.size() > limit);
    long now = context.now();
    for (LeaseRecord lease : found.subList(0, Math.min(limit, found.size()))) {
      response.addIds(lease.id()).addGrantRevisions(lease.grantRevision());
      response.addRemainingMs(tracker.millisLeft(lease.id(), now));
    }
    return response.build();
  }

  private int limit(int requested) {
    int most = shared.config().maxIds();
    return requested <= 0 ? most : Math.min(requested, most);
  }
}
