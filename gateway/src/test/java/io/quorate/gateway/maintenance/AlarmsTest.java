package io.quorate.gateway.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmRequest.AlarmAction;
import io.quorate.proto.etcd.AlarmType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that full stores are reported as alarms of etcd. */
class AlarmsTest {
  private static final AlarmMember TWO =
      AlarmMember.newBuilder().setMemberID(2).setAlarm(AlarmType.NOSPACE).build();
  private static final AlarmMember FIVE = TWO.toBuilder().setMemberID(5).build();

  private static StoreStatus store(long id, StoreState state, boolean full) {
    return StoreStatus.newBuilder()
        .setStore(StoreDescriptor.newBuilder().setStoreId(id).setState(state))
        .setStats(StoreStats.newBuilder().setOutOfSpace(full))
        .build();
  }

  @Test
  void onlyLiveStoresRaiseThem() {
    assertThat(Alarms.of(ListStoresResponse.newBuilder()
            .addAllStores(List.of(
                store(1, StoreState.UP, false),
                store(2, StoreState.UP, true),
                store(3, StoreState.DOWN, true),
                store(4, StoreState.DISCONNECTED, true),
                store(5, StoreState.DRAINING, true),
                store(6, StoreState.RETIRED, true)))
            .build()))
        .containsExactly(TWO, FIVE);
  }

  @Test
  void aRequestNamesMemberAndKind() {
    List<AlarmMember> raised = List.of(TWO, FIVE);
    AlarmRequest all = AlarmRequest.getDefaultInstance();
    assertThat(Alarms.affectedAlarms(all, raised)).isEqualTo(raised);
    assertThat(Alarms.affectedAlarms(all.toBuilder().setMemberID(5).build(), raised))
        .containsExactly(FIVE);
    assertThat(Alarms.affectedAlarms(all.toBuilder().setAlarm(AlarmType.CORRUPT).build(), raised))
        .isEmpty();
    AlarmRequest disarm = AlarmRequest.newBuilder()
        .setAction(AlarmAction.DEACTIVATE)
        .setMemberID(2)
        .setAlarm(AlarmType.NOSPACE)
        .build();
    assertThat(Alarms.affectedAlarms(disarm, raised)).containsExactly(TWO);
    assertThat(Alarms.affectedAlarms(
            disarm.toBuilder().setAction(AlarmAction.ACTIVATE).build(), raised))
        .isEmpty();
    assertThat(Alarms.text(TWO)).isEqualTo("memberID:2 alarm:NOSPACE ");
  }
}
