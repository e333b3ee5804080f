package io.quorate.raft.host;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.quorate.raft.LogException;
import io.quorate.raft.LogException.Kind;

/**
 * Maps a status of jraft to what is known about the outcome. jraft uses the same code if a node is
 * not the leader before it accepts an entry, and if it steps down afterwards. So the message text
 * decides. Every other failure is indeterminate unless it is certain that nothing was done.
 */
final class JraftStatusMapper {
  private static final String NOT_LEADER = "Is not leader.";
  private static final String NOT_LEADER_CHANGE = "Not leader";
  private static final String STALE_TERM = "expected_term=";

  private JraftStatusMapper() {}

  /**
   * Maps the status of a proposal that was passed to jraft (NodeImpl.apply, executeApplyingTasks).
   */
  static LogException ofProposal(Status status) {
    String reason = text(status);
    return new LogException(
        switch (status.getRaftError()) {
          case EPERM -> ofPermission(reason);
          case EBUSY -> Kind.BUSY;
          case ENODESHUTDOWN -> Kind.REFUSED;
          default -> Kind.INDETERMINATE;
        },
        reason);
  }

  private static Kind ofPermission(String reason) {
    if (reason.equals(NOT_LEADER)) {
      return Kind.NOT_LEADER;
    }
    return reason.startsWith(STALE_TERM) ? Kind.STALE_TERM : Kind.INDETERMINATE;
  }

  /**
   * Maps the status of a membership change (NodeImpl.unsafeRegisterConfChange, ConfigurationCtx).
   */
  static LogException ofChange(Status status) {
    String reason = text(status);
    RaftError error = status.getRaftError();
    if (error == RaftError.EPERM && reason.equals(NOT_LEADER_CHANGE)) {
      return new LogException(Kind.NOT_LEADER, reason);
    }
    if (error == RaftError.EBUSY) {
      return new LogException(Kind.BUSY, reason);
    }
    // If a peer does not catch up, jraft cancels the change before it writes anything.
    return new LogException(
        error == RaftError.ECATCHUP ? Kind.REFUSED : Kind.INDETERMINATE, reason);
  }

  /** Maps the status of a leadership transfer, which is decided before anything is sent. */
  static LogException ofTransfer(Status status) {
    RaftError error = status.getRaftError();
    if (error == RaftError.EBUSY) {
      return new LogException(Kind.BUSY, text(status));
    }
    return new LogException(
        error == RaftError.EPERM ? Kind.NOT_LEADER : Kind.REFUSED, text(status));
  }

  private static String text(Status status) {
    String message = status.getErrorMsg();
    return message == null ? "code " + status.getCode() : message;
  }
}
