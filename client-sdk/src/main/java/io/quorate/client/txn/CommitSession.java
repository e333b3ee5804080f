package io.quorate.client.txn;

import io.quorate.client.Authorization;
import io.quorate.client.RefusedException;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.txn.CommitStep.Verdict;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one attempt to commit: passes responses to a {@link Coordinator} and executes its steps.
 * Created for one attempt. Events may arrive on any thread. They are processed one after the other.
 */
final class CommitSession {
  private static final Logger LOG = LoggerFactory.getLogger(CommitSession.class);

  /**
   * Maximum number of retries of a request without a response. Each attempt has used its own
   * deadline.
   */
  private static final int MAX_REPEATS = 8;

  /** Delay before the next revision request after a failure. */
  private static final long REVISION_PAUSE_MILLIS = 20;

  /**
   * Components and limits that all sessions share.
   *
   * @param background permits for sessions that have returned their result and still commit or roll
   *     back other parts
   * @param settling timeout of each request after the decision
   * @param stepFilter called before each step that sends a request; false ends the session, as if
   *     its process had died
   */
  record Context(
      CommitRequests requests,
      LockResolver resolver,
      TransactionLimits limits,
      Semaphore background,
      Duration settling,
      Predicate<CommitStep> stepFilter) {
    /** Returns the context of a session whose commit needs this authorization. */
    Context with(Authorization authorization) {
      return new Context(
          requests.with(authorization), resolver, limits, background, settling, stepFilter);
    }
  }

  private final Context context;
  private final CommitRequests requests;
  private final Head head;
  private final long deadlineNanos;
  private final Coordinator coordinator;
  private final Function<List<Part>, CompletableFuture<Void>> whileLocked;
  private final CompletableFuture<Verdict> outcome = new CompletableFuture<>();
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pending = new AtomicInteger();

  // The fields below are accessed only by tasks of the inbox, which run one at a time.
  private final Deque<Supplier<CompletableFuture<CommitEvent>>> waiting = new ArrayDeque<>();
  /** Keys for which this transaction may be in a lock wait queue. */
  private final Set<Bytes> awaited = new HashSet<>();

  private int inProgress;
  private @Nullable Verdict verdict;
  private boolean inBackground;
  private @Nullable CompletableFuture<Void> deadline;
  private @Nullable CompletableFuture<Void> nextHeartbeat;
  private @Nullable CompletableFuture<Void> prepared;
  private boolean dead;

  /** Null once the commit has been sent: its repetition must find out its outcome. */
  private @Nullable PermissionCheck permissions;

  /**
   * @param whileLocked runs once, when all parts are locked. The transaction commits after it, or
   *     is rolled back if it fails
   */
  CommitSession(
      Context context,
      Head head,
      long deadlineNanos,
      Function<List<Part>, CompletableFuture<Void>> whileLocked) {
    this.whileLocked = whileLocked;
    this.context = context;
    this.requests = context.requests();
    this.head = head;
    this.deadlineNanos = deadlineNanos;
    this.permissions = new PermissionCheck(requests);
    this.coordinator = new Coordinator(head.id(), MAX_REPEATS);
  }

  /** Starts the session. The future never fails. */
  CompletableFuture<Verdict> run(List<Part> parts) {
    return run(parts, /* lastAgent= */ false);
  }

  /** @param lastAgent see {@link Coordinator#begin(List, boolean)} */
  CompletableFuture<Verdict> run(List<Part> parts, boolean lastAgent) {
    post(() -> {
      deadline = requests.pause(deadlineNanos - System.nanoTime());
      Futures.onComplete(deadline, (over, ended) -> {
        if (!(ended instanceof CancellationException)) {
          onDeadline(ended == null ? "its deadline was exceeded" : message(ended));
        }
      });
      awaitHeartbeat();
      coordinator.begin(parts, lastAgent).forEach(this::execute);
    });
    return outcome;
  }

  /**
   * Rolls back as soon as a step fails that the commit waits for, even if some parts are not locked
   * yet.
   */
  void abortOnFailure(CompletableFuture<Void> step) {
    Futures.onComplete(step, (done, failure) -> {
      if (failure != null) {
        onEvent(new CommitEvent.TimeUp(message(Futures.cause(failure))));
      }
    });
  }

  private void awaitHeartbeat() {
    long millis = Math.max(1, head.ttlMillis() / 3);
    nextHeartbeat = requests.pause(TimeUnit.MILLISECONDS.toNanos(millis));
    Futures.onComplete(nextHeartbeat, (_, cancelled) -> {
      if (cancelled == null) {
        post(this::onHeartbeatDue);
      }
    });
  }

  private void onHeartbeatDue() {
    if (!coordinator.ended() && !dead) {
      awaitHeartbeat();
      coordinator.on(new CommitEvent.HeartbeatDue()).forEach(this::execute);
    }
  }

  private static String message(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }

  private void onEvent(CommitEvent event) {
    post(() -> coordinator.on(event).forEach(this::execute));
  }

  /** A caller that waits for the work after the decision does so only until its deadline. */
  private void onDeadline(String reason) {
    post(() -> {
      coordinator.on(new CommitEvent.TimeUp(reason)).forEach(this::execute);
      if (verdict != null) {
        outcome.complete(verdict);
      }
    });
  }

  private void post(Runnable task) {
    inbox.add(task);
    if (pending.getAndIncrement() != 0) {
      return;
    }
    do {
      Runnable next = inbox.poll();
      try {
        if (next != null) {
          next.run();
        }
      } catch (RuntimeException | Error broken) {
        LOG.error("transaction violated an invariant: transaction={}", head.id(), broken);
        die("invariant violated: " + broken);
      }
      if (coordinator.ended() || dead) {
        end();
      }
    } while (pending.decrementAndGet() != 0);
  }

  private void execute(CommitStep step) {
    if (step instanceof CommitStep.Decide decide) {
      decide(decide.verdict());
    } else if (!dead && context.stepFilter().test(step)) {
      carryOut(step);
    } else {
      die("its coordinator was closed");
    }
  }

  /** Stops sending requests. Other transactions will resolve the remaining locks. */
  private void die(String reason) {
    if (!dead) {
      dead = true;
      waiting.clear();
      coordinator.on(new CommitEvent.TimeUp(reason)).forEach(this::execute);
    }
  }

  private void carryOut(CommitStep step) {
    if (step instanceof CommitStep.Prewrite prewrite) {
      request(prewrite.part(), () -> requests.prewrite(head, prewrite.part(), deadlineNanos));
    } else if (step instanceof CommitStep.CommitPrimary commit) {
      commitPrimary(commit.part(), commit.revision());
    } else if (step instanceof CommitStep.Commit commit) {
      request(
          commit.part(),
          () -> requests.commit(head, commit.part(), commit.revision(), settlingDeadline()));
    } else if (step instanceof CommitStep.RollBack back) {
      request(back.part(), () -> requests.rollBack(head, back.part(), settlingDeadline()));
    } else if (step instanceof CommitStep.Resolve resolve) {
      resolve(resolve);
    } else if (step instanceof CommitStep.Pause pause) {
      pause(pause);
    } else if (step instanceof CommitStep.RequestRevision) {
      requestRevision();
    } else if (step instanceof CommitStep.SendHeartbeat) {
      sendHeartbeat();
    } else if (step instanceof CommitStep.Forget) {
      Futures.ignore(requests.forget(head.id(), settlingDeadline()));
    }
  }

  private void commitPrimary(Part primary, long revision) {
    PermissionCheck check = permissions;
    permissions = null;
    List<Part> locked = coordinator.parts().stream()
        .filter(part -> revision != 0 || part.number() != primary.number())
        .toList();
    request(
        primary,
        () -> (check == null
                ? CompletableFuture.completedFuture(true)
                : check.permits(head, locked, revision != 0, deadlineNanos))
            .thenCompose(permitted -> permitted
                ? requests.commitPrimary(head, primary, revision, deadlineNanos)
                // The next attempt reports the missing permission.
                : CompletableFuture.completedFuture(new CommitEvent.CommitRefused(
                    primary.number(), "users or roles have changed"))));
  }

  private long settlingDeadline() {
    return System.nanoTime() + context.settling().toNanos();
  }

  /** Sends a request for a part, or queues it if too many requests are in progress. */
  private void request(Part part, Supplier<CompletableFuture<CommitEvent>> request) {
    waiting.add(() -> request
        .get()
        .exceptionally(failure -> new CommitEvent.Silent(part.number(), String.valueOf(failure)))
        .thenCompose(event -> event instanceof CommitEvent.Moved
            ? partition(part)
            : CompletableFuture.completedFuture(event)));
    sendNext();
  }

  private void sendNext() {
    while (inProgress < context.limits().maxConcurrentRequests() && !waiting.isEmpty()) {
      inProgress++;
      Futures.onComplete(
          waiting.remove().get(),
          (event, failure) -> post(() -> {
            inProgress--;
            if (failure == null) {
              coordinator.on(event).forEach(this::execute);
            }
            sendNext();
          }));
    }
  }

  private CompletableFuture<CommitEvent> partition(Part part) {
    CompletableFuture<List<Part>> divided = part.writes().stream().anyMatch(KeyWrite::isRange)
        ? RangeDeletion.parts(requests, part.span(), settlingDeadline())
        : new RegionPartitioner(
                requests,
                context.limits().partBytes(),
                part.writes(),
                part.reads(),
                settlingDeadline())
            .partition();
    return divided.handle((pieces, failure) -> failure == null
        ? new CommitEvent.Moved(part.number(), pieces)
        : new CommitEvent.Silent(part.number(), message(failure)));
  }

  private void resolve(CommitStep.Resolve resolve) {
    Futures.onComplete(
        context.resolver().settle(resolve.locks(), deadlineNanos),
        (alive, failure) -> onEvent(
            failure == null && alive.isEmpty()
                ? new CommitEvent.LocksGone(resolve.part())
                : new CommitEvent.LocksStay(
                    resolve.part(), failure == null ? alive : resolve.locks())));
  }

  private void pause(CommitStep.Pause pause) {
    awaited.add(pause.locks().get(0).range().start());
    Futures.ignore(context
        .resolver()
        .awaitWithLocks(pause.locks().get(0), head.id().id(), pause.before(), deadlineNanos)
        .thenRun(() -> onEvent(new CommitEvent.PauseOver(pause.part()))));
  }

  private void requestRevision() {
    if (prepared == null) {
      prepared = whileLocked.apply(coordinator.parts());
      abortOnFailure(prepared);
    }
    Futures.ignore(prepared.thenRun(this::requestRevisionNow));
  }

  private void requestRevisionNow() {
    Futures.onComplete(requests.next(deadlineNanos), (revision, failure) -> {
      if (failure == null) {
        authorize(revision);
      } else {
        Futures.ignore(requests
            .pause(TimeUnit.MILLISECONDS.toNanos(REVISION_PAUSE_MILLIS))
            .thenRun(() -> onEvent(new CommitEvent.Unstamped(message(failure)))));
      }
    });
  }

  /** PD's response with the commit revision has also named the current users and roles. */
  private void authorize(long revision) {
    Futures.onComplete(requests.confirmAuthorization(), (done, failure) -> {
      if (failure == null) {
        onEvent(new CommitEvent.RevisionAssigned(revision));
      } else if (Futures.cause(failure) instanceof RefusedException refused) {
        post(() -> coordinator
            .on(new CommitEvent.Refused(
                coordinator.parts().get(0).number(), refused.code(), message(refused)))
            .forEach(this::execute));
      } else {
        onEvent(new CommitEvent.TimeUp(message(Futures.cause(failure))));
      }
    });
  }

  private void sendHeartbeat() {
    Futures.onComplete(requests.sendHeartbeat(head, deadlineNanos), (lives, failure) -> {
      if (failure == null && !lives) {
        onEvent(new CommitEvent.HeartbeatRefused());
      }
    });
  }

  /**
   * Returns the result now if the remaining work can continue in the background; otherwise after
   * that work.
   */
  private void decide(Verdict decided) {
    verdict = decided;
    inBackground = context.background().tryAcquire();
    if (inBackground) {
      // After the requests that release the other locks, so that the next prewrites follow them.
      post(() -> outcome.complete(decided));
    }
  }

  private void end() {
    if (nextHeartbeat != null) {
      nextHeartbeat.cancel(false);
    }
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (inBackground) {
      inBackground = false;
      context.background().release();
    }
    if (!(verdict instanceof CommitStep.Done)) {
      awaited.forEach(key -> context.resolver().giveBack(key, head.id().id()));
    }
    awaited.clear();
    if (verdict != null) {
      outcome.complete(verdict);
    }
  }
}
