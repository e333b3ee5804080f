package io.quorate.cli.node;

import io.quorate.cli.node.ServerIdentity.Placement;
import io.quorate.client.placement.MembersClient;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members of the PD group: stores their addresses for the next start, adds this server's new member, and reports its
 * removal. Has its own thread, which waits for PD and the disk. Thread-safe.
 */
final class MembershipLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLoop.class);
  private static final Duration SETTLED_PERIOD = Duration.ofSeconds(5);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final Set<Role> IN_GROUP = Set.of(Role.LEADER, Role.VOTER, Role.LEARNER);

  private final MembersClient group;
  private final ServerDirectory directory;
  private final MemberReferral referral;
  private final Runnable onRemoval;
  private final RepeatedFailureLog failures = new RepeatedFailureLog(
      "following the PD group failed",
      (message, failure) -> LOG.warn(
          "{}{}",
          message,
          failure == null ? "" : ": cause=" + Futures.cause(failure).getMessage()));
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
      1, DaemonThreads.named("server-members"), new ThreadPoolExecutor.DiscardPolicy());

  /** @param onRemoval stops this server's PD member; its removal is already stored */
  MembershipLoop(
      MembersClient group, ServerDirectory directory, MemberReferral referral, Runnable onRemoval) {
    this.group = group;
    this.directory = directory;
    this.referral = referral;
    this.onRemoval = onRemoval;
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Runs one round on the calling thread, and schedules the next one. */
  void run() {
    boolean settled = false;
    try {
      settled = follow(group.list().join());
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed round must not stop the loop.
      failures.failed(e);
    }
    var unused = thread.schedule(
        this::run, (settled ? SETTLED_PERIOD : PERIOD).toMillis(), TimeUnit.MILLISECONDS);
  }

  /** @param listed by a leader that has confirmed its leadership */
  private boolean follow(List<MemberStatus> listed) {
    List<MemberStatus> members = listed.stream()
        .filter(member ->
            IN_GROUP.contains(member.getRole()) && !member.getAddress().isEmpty())
        .toList();
    referral.set(members);
    ServerIdentity before = directory.identity();
    long id = before.placementId();
    Role role = listed.stream()
        .filter(member -> member.getMemberId() == id)
        .map(MemberStatus::getRole)
        .findFirst()
        .orElse(Role.WAITING);
    Placement next = next(before.placement(), role);
    directory.write(before
        .withMembers(members.stream()
            .collect(Collectors.toMap(MemberStatus::getMemberId, MemberStatus::getAddress)))
        .withPlacement(next, next == Placement.NONE ? 0 : id));
    if (next == Placement.NONE && before.placement() != Placement.NONE) {
      LOG.info("PD member was removed, the server continues as a store: pd={}", id);
      onRemoval.run();
    } else if (next == Placement.CANDIDATE) {
      group.add(id).join();
    }
    return next != Placement.CANDIDATE;
  }

  private static Placement next(Placement current, Role role) {
    if (current != Placement.CANDIDATE) {
      return IN_GROUP.contains(role) ? current : Placement.NONE;
    }
    return switch (role) {
      case LEADER, VOTER -> Placement.JOINED;
      case REMOVED -> Placement.NONE;
      default -> current;
    };
  }

  @Override
  public void close() {
    // Not interrupted, and awaited: the thread writes the identity file.
    if (!Termination.drain(thread, STOP_TIMEOUT)) {
      LOG.warn("membership loop is still running: elapsed_s={}", STOP_TIMEOUT.toSeconds());
    }
  }
}
