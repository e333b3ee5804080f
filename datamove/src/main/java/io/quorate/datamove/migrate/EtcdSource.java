package io.quorate.datamove.migrate;

import io.grpc.Status;
import io.quorate.auth.AuthImage;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.etcd.EtcdFailures;
import io.quorate.datamove.etcd.EtcdMessages;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Reads from the etcd cluster that is copied. Thread-safe. Blocks. */
public final class EtcdSource {
  private final EtcdClient etcd;

  /**
   * Current keys of the source.
   *
   * @param kvs in key order
   * @param next where the next page starts; empty after the last one
   * @param revision revision at which the page was read
   * @param left number of keys from the start of this page on
   */
  record Page(List<KeyValue> kvs, Optional<Bytes> next, long revision, long left) {}

  public EtcdSource(EtcdClient etcd) {
    this.etcd = etcd;
  }

  EtcdClient client() {
    return etcd;
  }

  /** Returns the cluster's id. */
  long cluster() {
    return newest().getHeader().getClusterId();
  }

  /** Returns the revision of the last write that was acknowledged before the call. */
  public long revision() {
    return newest().getHeader().getRevision();
  }

  private RangeResponse newest() {
    RangeRequest any = RangeRequest.newBuilder()
        .setKey(EtcdClient.border(Bytes.EMPTY))
        .setLimit(1)
        .setKeysOnly(true)
        .build();
    return etcd.request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(any));
  }

  private static RangeRequest.Builder allFrom(Bytes from) {
    return RangeRequest.newBuilder()
        .setKey(EtcdClient.border(from))
        .setRangeEnd(EtcdClient.border(Bytes.EMPTY));
  }

  /**
   * Reads the current keys from a key on; fewer than requested if they do not fit into one message.
   */
  Page page(Bytes from, int keys) {
    try {
      return read(from, keys);
    } catch (BackupException e) {
      if (keys == 1 || !EtcdFailures.isTooLarge(e)) {
        throw e;
      }
      return page(from, PageSize.afterTooLarge(keys));
    }
  }

  private Page read(Bytes from, int keys) {
    RangeRequest request = allFrom(from).setLimit(keys).build();
    RangeResponse found =
        etcd.request(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(request));
    List<KeyValue> kvs = found.getKvsList().stream().map(EtcdMessages::keyValue).toList();
    return new Page(
        kvs,
        found.getMore() ? Optional.of(kvs.get(kvs.size() - 1).key().next()) : Optional.empty(),
        found.getHeader().getRevision(),
        found.getCount());
  }

  List<Long> leases() {
    return etcd
        .request(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
            .leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  /**
   * Time to live of a lease.
   *
   * @param granted in seconds
   * @param left remaining seconds, rounded up
   */
  record LeaseTime(long granted, long left) {}

  /** Returns the time to live of a lease; empty if it has ended. */
  Optional<LeaseTime> timeToLive(long lease) {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    LeaseTimeToLiveResponse found = etcd.request(
        to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to)).leaseTimeToLive(request));
    // The remaining time is rounded down, and negative while an expired lease still has its keys.
    return found.getGrantedTTL() > 0
        ? Optional.of(new LeaseTime(
            found.getGrantedTTL(),
            Math.min(found.getGrantedTTL(), Math.max(0, found.getTTL()) + 1)))
        : Optional.empty();
  }

  /**
   * Returns the users, without their passwords, and the roles. If this client may not read them,
   * the result only says that authentication is enabled.
   */
  AuthImage auth() {
    boolean enabled = etcd.isAuthEnabled();
    SortedMap<String, User> users = new TreeMap<>();
    SortedMap<String, Role> roles = new TreeMap<>();
    try {
      for (String name :
          auth(stub -> stub.userList(AuthUserListRequest.getDefaultInstance())).getUsersList()) {
        List<String> granted = auth(stub ->
                stub.userGet(AuthUserGetRequest.newBuilder().setName(name).build()))
            .getRolesList();
        users.put(name, new User(name, "", false, new TreeSet<>(granted), 0));
      }
      for (String name :
          auth(stub -> stub.roleList(AuthRoleListRequest.getDefaultInstance())).getRolesList()) {
        roles.put(
            name,
            new Role(
                name,
                auth(stub -> stub.roleGet(
                        AuthRoleGetRequest.newBuilder().setRole(name).build()))
                    .getPermList()));
      }
    } catch (BackupException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.PERMISSION_DENIED) {
        throw e;
      }
    }
    return new AuthImage(0, enabled, users, roles, 0);
  }

  private <T> T auth(Function<AuthGrpc.AuthBlockingStub, T> call) {
    return etcd.request(to -> call.apply(EtcdClient.within(AuthGrpc.newBlockingStub(to))));
  }
}
