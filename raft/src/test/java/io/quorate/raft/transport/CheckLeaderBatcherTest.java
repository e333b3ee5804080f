package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.concurrent.BatchCounter;
import io.quorate.proto.CheckLeaderRequest;
import io.quorate.proto.CheckLeaderResponse;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftFrame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckLeaderBatcherTest {
  private final CheckLeaderBatcher lane = new CheckLeaderBatcher(new BatchCounter());
  private final List<String> responses = new ArrayList<>();

  @Test
  void concurrentGroupsShareOneMessage() {
    request(1, 5);
    request(2, 6);
    CheckLeaderRequest checkLeaderRequest = contribute();
    assertThat(checkLeaderRequest.getGroupsList())
        .extracting(GroupTerm::getGroupId)
        .containsExactly(1L, 2L);
    lane.onResponse(CheckLeaderResponse.newBuilder()
        .setRound(checkLeaderRequest.getRound())
        .addRefused(1)
        .build());
    assertThat(responses).containsExactly("1/5 true", "2/6 false");
  }

  @Test
  void oneMessageIsInFlightAtATime() {
    request(1, 5);
    CheckLeaderRequest first = contribute();
    request(1, 6);
    assertThat(lane.contribute(RaftFrame.newBuilder())).isFalse();
    assertThat(lane.onResponse(respond(first))).isTrue();
    CheckLeaderRequest second = contribute();
    assertThat(second.getRound()).isNotEqualTo(first.getRound());
    assertThat(lane.onResponse(respond(second))).isFalse();
    assertThat(responses).containsExactly("1/5 true", "1/6 true");
  }

  @Test
  void responseToAnEarlierRoundIsVoid() {
    request(1, 5);
    CheckLeaderRequest first = contribute();
    lane.lost();
    assertThat(responses).containsExactly("1/5 false");
    request(1, 5);
    CheckLeaderRequest second = contribute();
    lane.onResponse(respond(first));
    assertThat(responses).hasSize(1);
    lane.onResponse(respond(second));
    assertThat(responses).containsExactly("1/5 false", "1/5 true");
  }

  @Test
  void newerQuestionOfAGroupTakesThePlaceOfItsOlderOne() {
    request(1, 5);
    CheckLeaderRequest first = contribute();
    request(1, 6);
    request(1, 7);
    lane.onResponse(respond(first));
    assertThat(contribute().getGroupsList()).extracting(GroupTerm::getTerm).containsExactly(7L);
  }

  @Test
  void lateRequestOfAnEndedRoundDoesNotReplaceTheNextOne() {
    request(1, 7);
    request(1, 6);
    assertThat(contribute().getGroupsList()).extracting(GroupTerm::getTerm).containsExactly(7L);
  }

  private void request(long group, long term) {
    lane.requestConfirmation(
        GroupTerm.newBuilder().setGroupId(group).setTerm(term).build(),
        /* ofRound= */ term,
        yes -> responses.add(group + "/" + term + " " + yes));
  }

  private CheckLeaderRequest contribute() {
    RaftFrame.Builder frame = RaftFrame.newBuilder();
    assertThat(lane.contribute(frame)).isTrue();
    return frame.getCheckLeader();
  }

  private static CheckLeaderResponse respond(CheckLeaderRequest to) {
    return CheckLeaderResponse.newBuilder().setRound(to.getRound()).build();
  }
}
