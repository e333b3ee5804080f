package io.quorate.cli.differential;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.lock.LockGrpc;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The methods of all of etcd's services by their names, which are unique. */
final class Methods {
  private static final Map<String, MethodDescriptor<?, ?>> ALL = new TreeMap<>(Stream.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor())
      .flatMap(service -> service.getMethods().stream())
      .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, method -> method)));

  /** The HTTP paths in etcd's .proto files. */
  private static final Map<String, List<String>> PATHS = Stream.of("""
          Range=kv/range Put=kv/put DeleteRange=kv/deleterange Txn=kv/txn Compact=kv/compaction
          Watch=watch LeaseGrant=lease/grant LeaseRevoke=lease/revoke,kv/lease/revoke
          LeaseKeepAlive=lease/keepalive LeaseTimeToLive=lease/timetolive,kv/lease/timetolive
          LeaseLeases=lease/leases,kv/lease/leases MemberAdd=cluster/member/add
          MemberRemove=cluster/member/remove MemberUpdate=cluster/member/update
          MemberList=cluster/member/list MemberPromote=cluster/member/promote
          Alarm=maintenance/alarm Status=maintenance/status Defragment=maintenance/defragment
          Hash=maintenance/hash HashKV=maintenance/hashkv Snapshot=maintenance/snapshot
          MoveLeader=maintenance/transfer-leadership Downgrade=maintenance/downgrade
          AuthEnable=auth/enable AuthDisable=auth/disable AuthStatus=auth/status
          Authenticate=auth/authenticate UserAdd=auth/user/add UserGet=auth/user/get
          UserList=auth/user/list UserDelete=auth/user/delete UserChangePassword=auth/user/changepw
          UserGrantRole=auth/user/grant UserRevokeRole=auth/user/revoke RoleAdd=auth/role/add
          RoleGet=auth/role/get RoleList=auth/role/list RoleDelete=auth/role/delete
          RoleGrantPermission=auth/role/grant RoleRevokePermission=auth/role/revoke
          Lock=lock/lock Unlock=lock/unlock Campaign=election/campaign Proclaim=election/proclaim
          Leader=election/leader Observe=election/observe Resign=election/resign
          """.split("\\s+"))
      .map(entry -> entry.split("=", 2))
      .collect(Collectors.toMap(entry -> entry[0], entry -> List.of(entry[1].split(",", -1))));

  private Methods() {}

  static Set<String> names() {
    return ALL.keySet();
  }

  @SuppressWarnings("unchecked") // Generated methods use only messages.
  static MethodDescriptor<Message, Message> descriptor(String name) {
    return (MethodDescriptor<Message, Message>) Objects.requireNonNull(ALL.get(name), name);
  }

  static Message prototype(String name) {
    return Objects.requireNonNull(
        ((PrototypeMarshaller<Message>) descriptor(name).getRequestMarshaller())
            .getMessagePrototype());
  }

  /** Returns no path for a method that has only gRPC. */
  static List<String> paths(String name) {
    return PATHS.getOrDefault(name, List.of());
  }

  static boolean takesStream(String name) {
    return !descriptor(name).getType().clientSendsOneMessage();
  }

  static boolean returnsStream(String name) {
    return !descriptor(name).getType().serverSendsOneMessage();
  }
}
