package io.quorate.server;

import io.quorate.client.placement.MembersClient;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members of the PD group: stores their addresses for the next start, and adds this
 * server's new member. Reports the removal of that member, and of the whole server. Has its own
 * thread, which waits for PD and the disk. Thread-safe.
 */
final class MembershipLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLoop.class);
  private static final Duration SETTLED_PERIOD = Duration.ofSeconds(5);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final String REMOVED =
      "the member has been permanently removed from the cluster. To add the machine again, run 'etcdctl member add', and start it with an empty --data-dir";
  private static final Set<Role> IN_GROUP = Set.of(Role.LEADER, Role.VOTER, Role.LEARNER);

  private final MembersClient group;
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
      ServerDirectory directory,
      Consumer<List<MemberStatus>> onMembers,
      Registration registration,
      Runnable onRemoval,
      Consumer<String> onServerRemoval) {
    this.registration = registration;
    this.onServerRemoval = onServerRemoval;
    this.group = group;
    this.directory = directory;
    this.onMembers = onMembers;
    this.onRemoval = onRemoval;
  }

  /** Runs one round on the calling thread, and schedules the next one. */
  void run() {
    boolean settled = false;
    try {
      // First, so that PD knows to which server a new member belongs.
      Optional<ServerMember.Role> role = registration.refresh(group);
      if (role.equals(Optional.of(ServerMember.Role.REMOVED))) {
        onServerRemoval.accept(REMOVED);
        return;
      }
      settled = follow(group.list().join(), role.equals(Optional.of(ServerMember.Role.LEARNER)))
          && role.equals(Optional.of(ServerMember.Role.VOTER));
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed round must not stop the loop.
      failures.failed(e);
    }
    thread.after(settled ? SETTLED_PERIOD : PERIOD, this::run);
  }

  /**
   * @param listed by a leader that has confirmed its leadership
   * @param learner whether the server waits for its promotion, before which its PD member cannot
   *     vote
   */
  private boolean follow(List<MemberStatus> listed, boolean learner) {
    List<MemberStatus> members = listed.stream()
        .filter(member ->
            IN_GROUP.contains(member.getRole()) && !member.getAddress().isEmpty())
        .toList();
    onMembers.accept(members);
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
    } else if (next == Placement.CANDIDATE && !(learner && role == Role.LEARNER)) {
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
    thread.stop(STOP_TIMEOUT);
  }
}
