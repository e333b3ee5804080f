package io.quorate.gateway.http;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.quorate.gateway.large.LargeMethods;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.lock.LockGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps HTTP paths to methods (the http options in etcd api/etcdserverpb/rpc.proto). Immutable. */
final class JsonRoutes {
  /** etcd still serves the prefix of version 3.3. */
  private static final List<String> ROOTS = List.of("/v3", "/v3beta");

  private static final JsonRoutes ETCD = etcd();

  private final Map<String, MethodDescriptor<Message, Object>> byPath = new HashMap<>();

  private JsonRoutes() {}

  /** Returns the routes of all etcd methods that have a path. */
  static JsonRoutes ofEtcd() {
    return ETCD;
  }

  private static JsonRoutes etcd() {
    return new JsonRoutes().addData().addUpkeep().addLines().addUsers();
  }

  private JsonRoutes addData() {
    return add(
            KVGrpc.getServiceDescriptor(),
            Map.of(
                "/kv/range", "Range",
                "/kv/put", "Put",
                "/kv/deleterange", "DeleteRange",
                "/kv/txn", "Txn",
                "/kv/compaction", "Compact"))
        .add(WatchGrpc.getServiceDescriptor(), Map.of("/watch", "Watch"))
        .add(
            LeaseGrpc.getServiceDescriptor(),
            Map.of(
                "/lease/grant", "LeaseGrant",
                "/lease/revoke", "LeaseRevoke",
                "/kv/lease/revoke", "LeaseRevoke",
                "/lease/keepalive", "LeaseKeepAlive",
                "/lease/timetolive", "LeaseTimeToLive",
                "/kv/lease/timetolive", "LeaseTimeToLive",
                "/lease/leases", "LeaseLeases",
                "/kv/lease/leases", "LeaseLeases"));
  }

  private JsonRoutes addUpkeep() {
    return add(
            ClusterGrpc.getServiceDescriptor(),
            Map.of(
                "/cluster/member/add", "MemberAdd",
                "/cluster/member/remove", "MemberRemove",
                "/cluster/member/update", "MemberUpdate",
                "/cluster/member/list", "MemberList",
                "/cluster/member/promote", "MemberPromote"))
        .add(
            MaintenanceGrpc.getServiceDescriptor(),
            Map.of(
                "/maintenance/alarm", "Alarm",
                "/maintenance/status", "Status",
                "/maintenance/defragment", "Defragment",
                "/maintenance/hash", "Hash",
                "/maintenance/hashkv", "HashKV",
                "/maintenance/snapshot", "Snapshot",
                "/maintenance/transfer-leadership", "MoveLeader",
                "/maintenance/downgrade", "Downgrade"));
  }

  private JsonRoutes addLines() {
    return add(
            LockGrpc.getServiceDescriptor(), Map.of("/lock/lock", "Lock", "/lock/unlock", "Unlock"))
        .add(
            ElectionGrpc.getServiceDescriptor(),
            Map.of(
                "/election/campaign", "Campaign",
                "/election/proclaim", "Proclaim",
                "/election/leader", "Leader",
                "/election/observe", "Observe",
                "/election/resign", "Resign"));
  }

  private JsonRoutes addUsers() {
    return add(
            AuthGrpc.getServiceDescriptor(),
            Map.of(
                "/auth/enable", "AuthEnable",
                "/auth/disable", "AuthDisable",
                "/auth/status", "AuthStatus",
                "/auth/authenticate", "Authenticate"))
        .add(
            AuthGrpc.getServiceDescriptor(),
            Map.of(
                "/auth/user/add", "UserAdd",
                "/auth/user/get", "UserGet",
                "/auth/user/list", "UserList",
                "/auth/user/delete", "UserDelete",
                "/auth/user/changepw", "UserChangePassword",
                "/auth/user/grant", "UserGrantRole",
                "/auth/user/revoke", "UserRevokeRole"))
        .add(
            AuthGrpc.getServiceDescriptor(),
            Map.of(
                "/auth/role/add", "RoleAdd",
                "/auth/role/get", "RoleGet",
                "/auth/role/list", "RoleList",
                "/auth/role/delete", "RoleDelete",
                "/auth/role/grant", "RoleGrantPermission",
                "/auth/role/revoke", "RoleRevokePermission"));
  }

  private JsonRoutes add(ServiceDescriptor service, Map<String, String> methods) {
    for (String root : ROOTS) {
      methods.forEach((path, name) -> byPath.put(root + path, method(service, name)));
    }
    return this;
  }

  @SuppressWarnings("unchecked") // Methods generated from .proto files use only messages.
  private static MethodDescriptor<Message, Object> method(ServiceDescriptor service, String name) {
    MethodDescriptor<?, ?> found = service.getMethods().stream()
        .filter(method -> name.equals(method.getBareMethodName()))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(service.getName() + " has no method " + name));
    return (MethodDescriptor<Message, Object>) LargeMethods.of(found);
  }

  /** Returns the method of a path without its query. */
  Optional<MethodDescriptor<Message, Object>> find(String path) {
    return Optional.ofNullable(byPath.get(path));
  }
}
