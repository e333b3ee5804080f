package io.quorate.raft.host.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.raft.transport.Inbound.Responder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Vote requests that arrive before their replica must be kept for a limited time and answered only
 * once.
 */
class PendingVotesTest {
  private static final long TIMEOUT = 500;

  private final PendingVotes votes = new PendingVotes(3, TIMEOUT);
  private final List<String> received = new ArrayList<>();

  private final List<Long> expired = new ArrayList<>();

  private final Responder responder = new Responder() {
    @Override
    public void respond(long callId, Message response) {
      received.add("answered " + callId);
    }

    @Override
    public void refuse(long callId, String reason) {
      received.add("refused " + callId);
    }

    @Override
    public void onHeartbeats(List<RaftHeartbeatResponse> responses) {
      throw new AssertionError("nobody pulses");
    }
  };

  private boolean keep(long group, long call, long now) {
    return votes.keep(
        3, RaftMessage.newBuilder().setGroupId(group).setCallId(call).build(), responder, now);
  }

  private void arrived(long group) {
    votes.arrived(
        group, (from, message, to) -> received.add("s" + from + " asks " + message.getCallId()));
  }

  @Test
  void requestIsPutToTheReplicaOnceItIsHereAndToNoOther() {
    assertThat(keep(10, 1, 0)).isTrue();
    assertThat(keep(11, 2, 0)).isTrue();
    assertThat(keep(10, 3, 0)).isTrue();
    arrived(10);
    assertThat(received).containsExactly("s3 asks 1", "s3 asks 3");
    arrived(10);
    votes.expire(TIMEOUT + 1, request -> expired.add(request.getCallId()));
    assertThat(received).containsExactly("s3 asks 1", "s3 asks 3", "refused 2");
    assertThat(expired).containsExactly(2L);
  }

  @Test
  void requestForAMissingReplicaIsRefusedOnlyAfterTheTimeout() {
    keep(10, 1, 0);
    keep(10, 2, 100);
    votes.expire(TIMEOUT, request -> expired.add(request.getCallId()));
    assertThat(received).isEmpty();
    votes.expire(TIMEOUT + 1, request -> expired.add(request.getCallId()));
    assertThat(received).containsExactly("refused 1");
    votes.expire(TIMEOUT + 101, request -> expired.add(request.getCallId()));
    assertThat(received).containsExactly("refused 1", "refused 2");
    arrived(10);
    assertThat(received).hasSize(2);
  }

  @Test
  void noMoreAreKeptThanTheLimit() {
    int kept = 0;
    while (keep(10, kept, 0)) {
      kept++;
    }
    assertThat(kept).isEqualTo(3);
    votes.expire(TIMEOUT + 1, request -> expired.add(request.getCallId()));
    assertThat(received).hasSize(kept);
    assertThat(keep(10, 1, 0)).isTrue();
  }
}
