package io.quorate.datamove.migrate;

import com.google.protobuf.ByteString;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.AuthGrpc;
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

/** Reads from the etcd cluster that is copied. Thread-safe. Blocks. */
public final class EtcdSource {
  /** A range end that includes all later keys. */
  private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[1]);

  private final EtcdClient etcd;

  /**
   * Current keys of the source.
   *
   * @param kvs in key order
   * @param next where the next page starts; empty after the last one
   * @param revision revision at which the page was read
   */
  record Page(List<KeyValue> kvs, Optional<Bytes> next, long revision) {}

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
        .setKey(TO_THE_END)
        .setLimit(1)
        .setKeysOnly(true)
        .build();
    return etcd.ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(any));
  }

  /** Reads the current keys from a key on. */
  Page page(Bytes from, int keys) {
    RangeRequest request = RangeRequest.newBuilder()
        .setKey(from.isEmpty() ? TO_THE_END : from.toByteString())
        .setRangeEnd(TO_THE_END)
        .setLimit(keys)
        .build();
    RangeResponse found =
        etcd.ask(to -> EtcdClient.within(KVGrpc.newBlockingStub(to)).range(request));
    List<KeyValue> kvs = found.getKvsList().stream().map(EtcdSource::keyValue).toList();
    return new Page(
        kvs,
        found.getMore() ? Optional.of(kvs.get(kvs.size() - 1).key().next()) : Optional.empty(),
        found.getHeader().getRevision());
  }

  static KeyValue keyValue(io.quorate.proto.etcd.mvcc.KeyValue message) {
    return new KeyValue(
        Bytes.of(message.getKey()),
        Bytes.of(message.getValue()),
        message.getCreateRevision(),
        message.getModRevision(),
        message.getVersion(),
        message.getLease());
  }

  List<Long> leases() {
    return etcd
        .ask(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to))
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
   * @param left remaining seconds, at least one
   */
  record LeaseTime(long granted, long left) {}

  /** Returns the time to live of a lease; empty if it has ended. */
  Optional<LeaseTime> timeToLive(long lease) {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    LeaseTimeToLiveResponse found =
        etcd.ask(to -> EtcdClient.within(LeaseGrpc.newBlockingStub(to)).leaseTimeToLive(request));
    return found.getTTL() > 0
        ? Optional.of(new LeaseTime(found.getGrantedTTL(), found.getTTL()))
        : Optional.empty();
  }

  /** Returns the users of the source; empty if there are none, or this user may not list them. */
  public List<String> users() {
    try {
      return etcd.ask(to -> EtcdClient.within(AuthGrpc.newBlockingStub(to))
              .userList(AuthUserListRequest.getDefaultInstance()))
          .getUsersList();
    } catch (BackupException e) {
      return List.of();
    }
  }
}
