package io.quorate.gateway.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.auth.AuthError;
import io.quorate.auth.CallerAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.gateway.call.EtcdKeys;
import io.quorate.gateway.lock.WaiterQueue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.election.CampaignRequest;
import io.quorate.proto.etcd.election.LeaderRequest;
import io.quorate.proto.etcd.election.ProclaimRequest;
import io.quorate.proto.etcd.election.ResignRequest;
import io.quorate.proto.etcd.lock.LockRequest;
import io.quorate.proto.etcd.lock.UnlockRequest;
import io.quorate.proto.health.HealthCheckRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps requests of etcd's API to the permissions that they need (etcd
 * server/etcdserver/apply/apply_auth.go). Unknown requests need root. Pure.
 */
final class EtcdRules {
  private final CallerAccess access;

  EtcdRules(PermissionChecker permissionChecker, Principal principal) {
    this.access = new CallerAccess(permissionChecker, principal);
  }

  Optional<AuthError> refusal(Message request) {
    return switch (request) {
      case RangeRequest range -> read(range.getKey(), range.getRangeEnd());
      case PutRequest put -> put(put);
      case DeleteRangeRequest delete -> delete(delete);
      case TxnRequest txn -> txn(txn);
      default -> ofLines(request).orElseGet(() -> ofOthers(request));
    };
  }

  private Optional<AuthError> ofOthers(Message request) {
    if (request instanceof HealthCheckRequest) {
      return Optional.empty();
    }
    if (request instanceof MemberListRequest
        || request instanceof StatusRequest
        || (request instanceof AlarmRequest alarm
            && alarm.getAction() == AlarmRequest.AlarmAction.GET)) {
      return access.call();
    }
    // Access checks these further, by the state of the cluster.
    boolean anyUser = request instanceof CompactionRequest
        || request instanceof LeaseGrantRequest
        || request instanceof LeaseRevokeRequest
        || request instanceof LeaseKeepAliveRequest
        || request instanceof LeaseTimeToLiveRequest
        || request instanceof LeaseLeasesRequest;
    return anyUser ? access.call() : access.administer();
  }

  /**
   * Checks the requests of locks and elections like their puts and reads. Returns an empty value
   * for other requests.
   */
  private Optional<Optional<AuthError>> ofLines(Message request) {
    return switch (request) {
      case LockRequest lock -> Optional.of(line(lock.getName(), lock.getLease()));
      case UnlockRequest unlock -> Optional.of(write(unlock.getKey(), ByteString.EMPTY, false));
      case CampaignRequest campaign -> Optional.of(line(campaign.getName(), campaign.getLease()));
      case LeaderRequest leader -> Optional.of(access.read(prefix(leader.getName())));
      case ProclaimRequest proclaim ->
        Optional.of(access.write(KeyRange.single(Bytes.of(proclaim.getLeader().getKey())), true));
      case ResignRequest resign ->
        Optional.of(access.write(KeyRange.single(Bytes.of(resign.getLeader().getKey())), true));
      default -> Optional.empty();
    };
  }

  private static KeyRange prefix(ByteString name) {
    return KeyRange.prefix(WaiterQueue.prefix(Bytes.of(name)));
  }

  /**
   * A waiter reads all keys of the name and writes its own one. That key is only known if the
   * request contains a lease.
   */
  private Optional<AuthError> line(ByteString name, long lease) {
    KeyRange all = prefix(name);
    KeyRange own = lease == 0 ? all : KeyRange.single(WaiterQueue.key(Bytes.of(name), lease));
    return access.write(own, false).or(() -> access.read(all));
  }

  /** Accepts a request without a key, since the next handler rejects it for that reason. */
  private Optional<AuthError> read(ByteString key, ByteString end) {
    return key.isEmpty() ? access.call() : access.read(EtcdKeys.range(key, end));
  }

  private Optional<AuthError> write(ByteString key, ByteString end, boolean reads) {
    return key.isEmpty() ? access.call() : access.write(EtcdKeys.range(key, end), reads);
  }

  private Optional<AuthError> put(PutRequest put) {
    return write(put.getKey(), ByteString.EMPTY, put.getPrevKv());
  }

  private Optional<AuthError> delete(DeleteRangeRequest delete) {
    return write(delete.getKey(), delete.getRangeEnd(), delete.getPrevKv());
  }

  private Optional<AuthError> txn(TxnRequest txn) {
    return access.transact(
        txn.getCompareList(),
        compare -> read(compare.getKey(), compare.getRangeEnd()),
        txn.getSuccessList(),
        txn.getFailureList(),
        this::operation);
  }

  private Optional<AuthError> operation(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
        read(operation.getRequestRange().getKey(), operation.getRequestRange().getRangeEnd());
      case REQUEST_PUT -> put(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange());
      case REQUEST_TXN -> txn(operation.getRequestTxn());
      case REQUEST_NOT_SET -> Optional.empty();
    };
  }

  /** Returns the leases that a request renews or revokes, or to which it attaches a key. */
  static List<Long> changedLeases(Message request) {
    return leases(request).filter(lease -> lease != 0).toList();
  }

  private static Stream<Long> leases(Message request) {
    return switch (request) {
      case PutRequest put -> Stream.of(put.getLease());
      case TxnRequest txn ->
        Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .flatMap(op -> leases(op.hasRequestTxn() ? op.getRequestTxn() : op.getRequestPut()));
      case LeaseKeepAliveRequest keepAlive -> Stream.of(keepAlive.getID());
      case LeaseRevokeRequest revoke -> Stream.of(revoke.getID());
      case LockRequest lock -> Stream.of(lock.getLease());
      case CampaignRequest campaign -> Stream.of(campaign.getLease());
      case ProclaimRequest proclaim -> Stream.of(proclaim.getLeader().getLease());
      default -> Stream.empty();
    };
  }
}
