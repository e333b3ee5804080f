package io.quorate.region.serve.lease;

import io.quorate.concurrent.Futures;
import io.quorate.model.Borders;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.Command;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.InternalCommands;
import io.quorate.region.serve.call.OutcomeHandler;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.WriteQueue;
import io.quorate.region.storage.RegionStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers this region with the owner region of a lease before a key is put under the lease here.
 * Runs on the region's mailbox.
 */
public final class LeaseRegistrar {
  /** A write that names leases, with the state of their registrations. */
  private final class LeaseWrite implements OutcomeHandler {
    final Call call;
    /** Leases that do not exist according to their owner regions. */
    final Set<Long> unknown = new HashSet<>();
    /** Number of pending registrations. */
    int left;
    /** Cause of a failed registration; null if none failed. */
    @Nullable
    String problem;

    LeaseWrite(Call call) {
      this.call = call;
    }

    @Override
    public boolean handle(Call completed, Outcome outcome) {
      return triesAgain(this, outcome);
    }
  }

  /** A request to an owner region, with the writes that wait for it. */
  private static final class Pending {
    final List<LeaseWrite> before = new ArrayList<>();

    /** Writes that arrived after the request was sent. The lease may have been granted since. */
    final List<LeaseWrite> after = new ArrayList<>(0);

    Stream<LeaseWrite> all() {
      return Stream.concat(before.stream(), after.stream());
    }
  }

  private final RegionContext context;
  private final RegionStore store;
  private final SharedLeaseContext shared;
  private final WriteQueue writes;
  private final InternalCommands commands;
  private final int maxTries;
  private final Map<Long, Pending> requested = new HashMap<>();

  /** @param maxTries maximum number of times that a refused write is proposed again */
  public LeaseRegistrar(
      RegionContext context,
      SharedLeaseContext shared,
      WriteQueue writes,
      InternalCommands commands,
      int maxTries) {
    this.context = context;
    this.store = context.store();
    this.shared = shared;
    this.writes = writes;
    this.commands = commands;
    this.maxTries = maxTries;
  }

  /** Returns whether the operation names a lease. */
  public static boolean namesLeases(Operation operation) {
    Set<Long> leases = new HashSet<>();
    operation.addLeased((key, lease) -> leases.add(lease));
    return !leases.isEmpty();
  }

  /** Returns the leases of the command without a registration that allows its keys. */
  private Set<Long> unregistered(Command command) {
    Set<Long> found = new TreeSet<>();
    LeaseView view = store.leases();
    command.addLeased((key, lease) -> {
      if (!found.contains(lease) && !view.admits(lease, key)) {
        found.add(lease);
      }
    });
    return found;
  }

  /**
   * Accepts an admitted write that names leases. It is queued when this region is registered with
   * their owner regions.
   */
  public void admit(Call call) {
    LeaseWrite write = new LeaseWrite(call);
    call.onOutcome(write);
    // The registrations of a proposed attempt precede it in the log, although they are not applied.
    if (!writes.join(call)) {
      register(write);
    }
  }

  private void register(LeaseWrite write) {
    Call call = write.call;
    Set<Long> missing = unregistered(call.command());
    missing.removeAll(write.unknown);
    if (missing.isEmpty()) {
      writes.add(call);
      return;
    }
    if (requested.size() + missing.size() > shared.config().maxRegistering()) {
      call.fail(context.errors().busy("too many lease registrations are pending in the region"));
      return;
    }
    write.left = missing.size();
    write.problem = null;
    for (long lease : missing) {
      Pending sent = requested.get(lease);
      if (sent == null) {
        request(lease, List.of(write));
      } else {
        sent.after.add(write);
      }
    }
  }

  private void request(long lease, List<LeaseWrite> waiting) {
    Pending pending = new Pending();
    pending.before.addAll(waiting);
    requested.put(lease, pending);
    RegionDescriptor region = context.descriptor();
    CompletableFuture<Optional<LeaseOwnerClient.Registered>> response =
        shared.ownerClient().register(lease, Borders.widen(region.range()));
    Futures.onComplete(
        response,
        (registered, failure) -> context.post(() ->
            onResponse(lease, pending, failure == null ? registered : Optional.empty(), failure)));
  }

  private void onResponse(
      long lease,
      Pending pending,
      Optional<LeaseOwnerClient.Registered> registered,
      @Nullable Throwable failure) {
    if (!requested.remove(lease, pending)) {
      // The request is of an earlier term.
      return;
    }
    List<LeaseWrite> reported = pending.all().toList();
    if (registered.isEmpty() && failure == null && !pending.after.isEmpty()) {
      reported = pending.before;
      request(lease, pending.after);
    }
    if (registered.isPresent()) {
      LeaseOwnerClient.Registered owner = registered.get();
      // Queue the registration before the writes that depend on it.
      commands.submit(
          new LeaseKeyCommand.Attach(
              lease, owner.grantRevision(), owner.range(), owner.ownerRevision()),
          response -> {});
    }
    for (LeaseWrite waiting : reported) {
      if (failure != null) {
        waiting.problem = "the owner region of lease " + Long.toHexString(lease) + ": " + failure;
      } else if (registered.isEmpty()) {
        waiting.unknown.add(lease);
      }
      if (--waiting.left == 0) {
        goOn(waiting);
      }
    }
  }

  private void goOn(LeaseWrite waiting) {
    Call call = waiting.call;
    String problem = waiting.problem;
    if (call.hasResponded()) {
      return;
    }
    if (context.term() == 0) {
      call.fail(context.errors().notLeader());
    } else if (!context.ownsKeys(call)) {
      call.fail(context.errors().epochMismatch());
    } else if (problem != null) {
      call.fail(context.errors().unavailable(problem));
    } else if (!(call.command() instanceof Txn) && !waiting.unknown.isEmpty()) {
      call.refuse(Refusal.LEASE_NOT_FOUND);
    } else {
      // A transaction may execute the branch that does not name the unknown lease, so apply
      // decides.
      writes.add(call);
    }
  }

  /**
   * Registers a write again that was refused because of a lease, if the registrations have changed
   * since its admission or may have. Returns false if the refusal is final.
   */
  private boolean triesAgain(LeaseWrite write, Outcome outcome) {
    Call call = write.call;
    if (!(outcome instanceof Outcome.Refused refused)
        || refused.refusal().code() != RefusalCode.LEASE_NOT_FOUND
        || call.hasResponded()) {
      return false;
    }
    Set<Long> missing = unregistered(call.command());
    boolean settled = !missing.isEmpty() && write.unknown.containsAll(missing);
    if (settled || context.term() == 0) {
      return false;
    }
    if (call.countRevisionRetry() > maxTries) {
      call.fail(context.errors().busy("a lease of the request keeps changing"));
    } else {
      register(write);
    }
    return true;
  }

  public boolean isIdle() {
    return requested.isEmpty();
  }

  /** Fails waiting writes whose deadline has passed. */
  public void tick(long now) {
    for (Pending pending : requested.values()) {
      pending
          .all()
          .filter(one -> !one.call.hasResponded() && one.call.isPast(now))
          .forEach(one -> one.call.fail(new RegionError.DeadlineExceeded(
              "the owner region of a lease did not respond before the deadline")));
    }
  }

  /** Rejects all waiting writes. None of them was executed. */
  public void onLeadershipLost() {
    requested
        .values()
        .forEach(pending ->
            pending.all().forEach(one -> one.call.fail(context.errors().notLeader())));
    requested.clear();
  }
}
