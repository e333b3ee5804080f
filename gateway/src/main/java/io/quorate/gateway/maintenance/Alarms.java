package io.quorate.gateway.maintenance;

import io.quorate.model.ServerMembers;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmType;
import java.util.List;

/**
 * Reports stores without free disk space as etcd alarms. Alarms are derived from the stores'
 * current state and are not stored. Pure.
 */
public final class Alarms {
  private Alarms() {}

  /**
   * Returns one alarm for each live store without free space; for all of them if the namespace has
   * reached its quota.
   */
  public static List<AlarmMember> of(ListStoresResponse listing) {
    return listing.getStoresList().stream()
        .filter(store ->
            store.getStats().getOutOfSpace() || listing.getNamespace().getInfo().getNoSpace())
        .filter(store -> switch (store.getStore().getState()) {
          case DISCONNECTED, DOWN, RETIRED, UNRECOGNIZED -> false;
          case UP, DRAINING, MAINTENANCE -> true;
        })
        .map(store -> AlarmMember.newBuilder()
            .setMemberID(ServerMembers.idOf(listing, store.getStore().getStoreId()))
            .setAlarm(AlarmType.NOSPACE)
            .build())
        .toList();
  }

  /**
   * Returns the alarms that a request lists or disarms. A disarmed alarm is raised again at once
   * while the disk is still full, as etcd raises it at the next write. An alarm cannot be activated
   * manually.
   */
  static List<AlarmMember> affectedAlarms(AlarmRequest request, List<AlarmMember> raised) {
    return switch (request.getAction()) {
      case ACTIVATE, UNRECOGNIZED -> List.of();
      case GET, DEACTIVATE ->
        raised.stream()
            .filter(
                alarm -> request.getMemberID() == 0 || request.getMemberID() == alarm.getMemberID())
            .filter(alarm ->
                request.getAlarm() == AlarmType.NONE || request.getAlarm() == alarm.getAlarm())
            .toList();
    };
  }

  /** Formats an alarm like etcd's status. */
  static String text(AlarmMember alarm) {
    return "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm()
        + " ";
  }
}
