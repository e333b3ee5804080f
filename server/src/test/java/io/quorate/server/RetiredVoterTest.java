package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersResponse;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetiredVoterTest {
  private static final long NO_LEADER = 0;

  private final RetiredVoter voter = new RetiredVoter(1, Map.of(1L, address(1)));

  private static String address(long member) {
    return "server" + member + ":2380";
  }

  private static MembersResponse group(long term, long leader, long... members) {
    MembersResponse.Builder response =
        MembersResponse.newBuilder().setTerm(term).setLeaderId(leader);
    for (long member : members) {
      response.addMembers(PlacementTraffic.member(member, address(member), address(member)));
    }
    return response.build();
  }

  /** @param responses of the members 1, 2, and so on */
  private boolean poll(MembersResponse... responses) {
    return voter.pollRemoval(addresses -> IntStream.range(0, responses.length)
        .filter(at -> addresses.contains(address(at + 1L)))
        .mapToObj(at -> responses[at])
        .toList());
  }

  @Test
  void findsASuccessorThatHasTakenOverBetweenTwoPolls() {
    assertThat(poll(group(3, 1, 1))).isFalse();
    MembersResponse removed = group(4, NO_LEADER, 2);
    MembersResponse successor = group(4, 2, 2);

    assertThat(poll(removed, successor)).as("the successor is not known yet").isFalse();
    assertThat(poll(removed, successor)).isTrue();
  }

  @Test
  void staysUntilTheLeaderOfTheHighestTermLacksIt() {
    assertThat(poll(group(3, 1, 1, 2))).isFalse();

    assertThat(poll(group(4, NO_LEADER, 2), group(4, NO_LEADER, 2))).isFalse();
    assertThat(poll(group(5, 1, 1, 2), group(4, 2, 2))).isFalse();
    assertThat(poll(group(5, 1, 1, 2), group(6, 2, 2))).isTrue();
  }
}
