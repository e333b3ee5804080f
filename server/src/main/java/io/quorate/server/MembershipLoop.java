package io.quorate.server;

import io.quorate.client.placement.MembersClient;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members of the PD group: stores their addresses for the next start, and adds this
 * server's new member. Reports the removal of that member, and the refusal of the whole server. Has
 * its own thread, which waits for PD and the disk. Thread-safe.
 */
final class MembershipLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLoop.class);
  private static final Duration SETTLED_PERIOD = Duration.ofSeconds(5);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final MembersClient group;
  private final String self;
  private final ServerDirectory directory;
  private final Consumer<List<MemberStatus>> onMembers;
  private final Registration registration;
  private final Runnable onRemoval;
  private final Consumer<String> onServerRemoval;
  private final RepeatedFailureLog failures = new RepeatedFailureLog(
      "following the PD group failed",
      (message, failure) -> LOG.warn(
          "{}{}",
          message,
          failure == null ? "" : ": cause=" + Futures.cause(failure).getMessage()));
  private final TaskScheduler thread = new TaskScheduler("server-members");

  /**
   * @param onMembers receives the voters and learners of the PD group
   * @param onRemoval stops this server's PD member; its removal is already stored
   * @param onServerRemoval receives the reason why the server must stop
   */
  MembershipLoop(
      MembersClient group,
      String self,
      ServerDirectory directory,
      Consumer<List<MemberStatus>> onMembers,
      Registration registration,
      Runnable onRemoval,
      Consumer<String> onServerRemoval) {
    this.registration = registration;
    this.onServerRemoval = onServerRemoval;
    this.group = group;
    this.self = self;
    this.directory = directory;
    this.onMembers = onMembers;
    this.onRemoval = onRemoval;
  }

  /** Runs one round on the calling thread, and schedules the next one. */
  void run() {
    boolean settled = false;
    try {
      // First, so that PD knows to which server a new member belongs.
      ChangeServerResponse response = registration.refresh(group).join();
      Optional<String> refusal = refusal(response);
      if (refusal.isPresent()) {
        stop(response, refusal.get());
        return;
      }
      ServerMember.Role role = response.getMember().getRole();
      boolean voting = follow(
          new CandidateRule(
              group.list().join(), new AdmissionRule(response.getTable().getServersList()), self),
          role == ServerMember.Role.LEARNER);
      // Last, because it fails on a full disk.
      if (registration.store(response)) {
        // At once: from now on, earlier copies of the directory are refused.
        registration.refresh(group).join();
      }
      settled = voting && response.hasMember() && role == ServerMember.Role.VOTER;
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed round must not stop the loop.
      failures.failed(e);
    }
    thread.after(settled ? SETTLED_PERIOD : PERIOD, this::run);
  }

  /** An older leader only reports the role. */
  private static Optional<String> refusal(ChangeServerResponse response) {
    return response.getMember().getRole() == ServerMember.Role.REMOVED
        ? Optional.of(AdmissionRule.Refusal.REMOVED.message())
        : Optional.of(response.getNotAdmitted()).filter(reason -> !reason.isEmpty());
  }

  /** With the stored records, the next start is refused even if it reaches no other server. */
  private void stop(ChangeServerResponse response, String reason) {
    try {
      registration.store(response);
    } finally {
      onServerRemoval.accept(reason);
    }
  }

  /**
   * Returns whether the PD member needs no further change.
   *
   * @param learner whether the server waits for its promotion, before which its PD member cannot
   *     vote
   */
  private boolean follow(CandidateRule rule, boolean learner) {
    onMembers.accept(rule.members());
    ServerIdentity before = directory.identity();
    long id = before.placementId();
    ServerIdentity next = rule.follow(before);
    directory.write(next);
    if (next.placement() == Placement.NONE && before.placement() != Placement.NONE) {
      LOG.info("PD member was removed, the server continues as a store: pd={}", id);
      onRemoval.run();
    } else if (next.placement() == Placement.CANDIDATE) {
      Optional<Long> predecessor = rule.predecessor(id);
      if (predecessor.isPresent()) {
        group.remove(predecessor.get()).join();
      } else if (!(learner && rule.role(id) == Role.LEARNER)) {
        group.add(id).join();
      }
    }
    return next.placement() != Placement.CANDIDATE;
  }

  @Override
  public void close() {
    // Not interrupted, and awaited: the thread writes the identity file.
    thread.stop(STOP_TIMEOUT);
  }
}
