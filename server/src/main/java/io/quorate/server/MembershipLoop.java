package io.quorate.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.placement.MembersClient;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.NotAdmitted;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.PlacementOffer;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members of the PD group: stores their addresses for the next start. Starts a member
 * when the leader invites the server, and stops one that has been removed. Reports the refusal of
 * the whole server. Has its own thread, which waits for PD and the disk. Thread-safe.
 */
final class MembershipLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLoop.class);
  private static final Duration SETTLED_PERIOD = Duration.ofSeconds(5);
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** A removal of another server may wait for the invited member. */
  private static final Duration INVITED_PERIOD = Duration.ofMillis(200);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** The PD member of the server. The methods block. */
  interface Member {
    /** Receives the voters and learners of the PD group. */
    void learn(List<MemberStatus> members);

    /** Starts the member of the stored identity, unless it runs. */
    void start();

    /** Returns whether the member's log has the settings of the cluster. */
    boolean hasRecordedSettings();

    /** Stops the member, which is not in the group. */
    void stop();
  }

  private final MembersClient group;
  private final ServerDirectory directory;
  private final Member member;
  private final Registration registration;
  private final Consumer<NotAdmitted> onServerRemoval;
  private final RepeatedFailureLog failures = new RepeatedFailureLog(
      "following the PD group failed",
      (message, failure) -> LOG.warn(
          "{}{}",
          message,
          failure == null ? "" : ": cause=" + Futures.cause(failure).getMessage()));
  private final TaskScheduler thread = new TaskScheduler("server-members");

  @GuardedBy("this")
  private Future<?> scheduled = CompletableFuture.completedFuture(null);

  @GuardedBy("this")
  private boolean refused;

  /** @param onServerRemoval receives the reason why the server must stop */
  MembershipLoop(
      MembersClient group,
      ServerDirectory directory,
      Member member,
      Registration registration,
      Consumer<NotAdmitted> onServerRemoval) {
    this.registration = registration;
    this.onServerRemoval = onServerRemoval;
    this.group = group;
    this.directory = directory;
    this.member = member;
  }

  /** Runs the first round on the calling thread, and schedules the others. */
  void start() {
    round();
    registration.refreshWith(thread.task("following the PD group", this::round)::wake);
  }

  /** A round that PD has asked for takes the place of the scheduled one. */
  private synchronized void round() {
    scheduled.cancel(false);
    if (refused) {
      return;
    }
    Duration pause = PERIOD;
    try {
      // First, so that PD knows to which server a new member belongs.
      ChangeServerResponse response = registration.refresh(group).join();
      Optional<NotAdmitted> refusal = refusal(response);
      if (refusal.isPresent()) {
        stop(response, refusal.get());
        refused = true;
        return;
      }
      Placement before = directory.identity().placement();
      Placement now = follow(response);
      // Last, because it fails on a full disk.
      if (registration.store(response) || now != before) {
        // At once: from now on, earlier copies of the directory are refused.
        registration.refresh(group).join();
      }
      boolean settled =
          response.hasMember() && response.getMember().getRole() == ServerMember.Role.VOTER;
      pause = now == Placement.INVITED ? INVITED_PERIOD : settled ? SETTLED_PERIOD : PERIOD;
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed round must not stop the loop.
      failures.failed(e);
    }
    scheduled = thread.after(pause, this::round);
  }

  /** An older leader only reports the role. */
  private static Optional<NotAdmitted> refusal(ChangeServerResponse response) {
    return response.getMember().getRole() == ServerMember.Role.REMOVED
        ? Optional.of(AdmissionRule.Refusal.REMOVED.notAdmitted())
        : NotAdmitted.in(response);
  }

  /** With the stored records, the next start is refused even if it reaches no other server. */
  private void stop(ChangeServerResponse response, NotAdmitted reason) {
    try {
      registration.store(response);
    } finally {
      onServerRemoval.accept(reason);
    }
  }

  /** Takes one step with the PD member, and returns its relation to the group. */
  private Placement follow(ChangeServerResponse response) {
    CandidateRule rule = new CandidateRule(group.list().join());
    member.learn(rule.members());
    long invitation = CandidateRule.invitationIn(response);
    ServerIdentity before = directory.identity();
    ServerIdentity next = rule.follow(before, invitation != 0, ServerIdentity.drawPlacementId());
    long id = next.placementId();
    if (before.placement() == Placement.NONE && next.placement() == Placement.INVITED) {
      LOG.info("server is invited into the PD group: pd={}", id);
      if (response.hasSettings()) {
        directory.write(response.getSettings());
      }
    }
    directory.write(next);
    if (next.placement() == Placement.NONE && before.placement() != Placement.NONE) {
      LOG.info(
          "PD member was removed, the server continues as a store: pd={}", before.placementId());
      member.stop();
      directory.deleteSettings();
    } else if (next.placement() == Placement.INVITED) {
      member.start();
      group
          .servers()
          .change(ChangeServerRequest.newBuilder()
              .setOffer(PlacementOffer.newBuilder().setPlacementId(id).setInvitation(invitation)))
          .join();
    }
    if (member.hasRecordedSettings()) {
      directory.deleteSettings();
    }
    return next.placement();
  }

  @Override
  public void close() {
    // Not interrupted, and awaited: the thread writes the identity file.
    thread.stop(STOP_TIMEOUT);
  }
}
