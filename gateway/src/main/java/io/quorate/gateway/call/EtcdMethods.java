package io.quorate.gateway.call;

import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The table of etcd's methods: how each one counts against the rate of its namespace, and whether
 * it may change something. Stateless.
 */
public final class EtcdMethods {
  /** How a call is admitted. */
  public enum Rate {
    /** Counts against the rate, and starts in its client's turn. */
    QUEUED,
    /** Counts against the rate. It may wait or stream for long, so it takes no turn. */
    COUNTED,
    /** Keeps or releases what the client has, or tells it whether the server works. */
    FREE
  }

  /**
   * A row of the table.
   *
   * @param readsOnly whether the response may be refused for lack of memory, since nothing was done
   */
  public record Row(Rate rate, boolean readsOnly) {}

  private static final Row UNLISTED = new Row(Rate.COUNTED, /* readsOnly= */ false);
  private static final Map<String, Row> TABLE = new HashMap<>();

  static {
    String kv = "etcdserverpb.KV";
    reads(kv, Rate.QUEUED, "Range");
    reads(kv, Rate.COUNTED, "RangeStream");
    changes(kv, Rate.QUEUED, "Put", "DeleteRange", "Txn");
    changes(kv, Rate.COUNTED, "Compact");
    reads("etcdserverpb.Watch", Rate.FREE, "Watch");

    String lease = "etcdserverpb.Lease";
    changes(lease, Rate.QUEUED, "LeaseGrant");
    changes(lease, Rate.FREE, "LeaseKeepAlive", "LeaseRevoke");
    reads(lease, Rate.COUNTED, "LeaseTimeToLive", "LeaseLeases");

    changes("v3lockpb.Lock", Rate.COUNTED, "Lock");
    changes("v3lockpb.Lock", Rate.FREE, "Unlock");
    String election = "v3electionpb.Election";
    changes(election, Rate.COUNTED, "Campaign");
    changes(election, Rate.QUEUED, "Proclaim");
    changes(election, Rate.FREE, "Resign");
    reads(election, Rate.QUEUED, "Leader");
    reads(election, Rate.COUNTED, "Observe");

    String auth = "etcdserverpb.Auth";
    // Logins have a queue of their own in PD.
    changes(auth, Rate.FREE, "Authenticate");
    reads(auth, Rate.FREE, "AuthStatus");
    reads(auth, Rate.QUEUED, "UserGet", "UserList", "RoleGet", "RoleList");
    changes(auth, Rate.COUNTED, "AuthEnable", "AuthDisable", "UserAdd", "UserDelete");
    changes(auth, Rate.COUNTED, "UserChangePassword", "UserGrantRole", "UserRevokeRole");
    changes(
        auth, Rate.COUNTED, "RoleAdd", "RoleDelete", "RoleGrantPermission", "RoleRevokePermission");

    String cluster = "etcdserverpb.Cluster";
    reads(cluster, Rate.FREE, "MemberList");
    changes(cluster, Rate.COUNTED, "MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote");

    String maintenance = "etcdserverpb.Maintenance";
    reads(maintenance, Rate.FREE, "Status");
    changes(maintenance, Rate.FREE, "Alarm");
    reads(maintenance, Rate.COUNTED, "Hash", "HashKV", "Snapshot");
    changes(maintenance, Rate.COUNTED, "Defragment", "MoveLeader", "Downgrade");
    reads("grpc.health.v1.Health", Rate.FREE, "Check", "Watch");
  }

  private EtcdMethods() {}

  private static void reads(String service, Rate rate, String... methods) {
    add(service, new Row(rate, /* readsOnly= */ true), methods);
  }

  private static void changes(String service, Rate rate, String... methods) {
    add(service, new Row(rate, /* readsOnly= */ false), methods);
  }

  private static void add(String service, Row row, String... methods) {
    for (String method : methods) {
      TABLE.put(MethodDescriptor.generateFullMethodName(service, method), row);
    }
  }

  /** Returns the row of a method. One that is not listed counts against the rate. */
  public static Row of(MethodDescriptor<?, ?> method) {
    return TABLE.getOrDefault(method.getFullMethodName(), UNLISTED);
  }

  /** Returns the full names of the listed methods. */
  public static Set<String> listed() {
    return Set.copyOf(TABLE.keySet());
  }
}
