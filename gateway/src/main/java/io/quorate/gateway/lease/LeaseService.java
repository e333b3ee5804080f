package io.quorate.gateway.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.placement.OracleState;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import java.util.concurrent.CompletableFuture;

/**
 * etcd's Lease service. Every store accepts a lease id immediately after its grant. Owned by a gateway. Calls arrive on
 * I/O threads and never block.
 */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private final QuorateClient client;
  private final ResponseHeaders headers;

  public LeaseService(QuorateClient client, ResponseHeaders headers) {
    this.client = client;
    this.headers = headers;
  }

  @Override
  public void leaseGrant(
      LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> client
            .leases()
            .grant(request.getTTL(), request.getID())
            .thenCombine(
                now(),
                (lease, now) -> LeaseGrantResponse.newBuilder()
                    .setHeader(headers.at(now.revision()))
                    .setID(lease.id())
                    .setTTL(lease.ttlSeconds())
                    .build()));
  }

  @Override
  public void leaseRevoke(
      LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> responseObserver) {
    // The revision is requested after the revocation, so that the header includes the deletions.
    UnaryResponder.send(
        responseObserver,
        () -> client
            .leases()
            .revoke(request.getID())
            .thenCompose(done -> now())
            .thenApply(now -> LeaseRevokeResponse.newBuilder()
                .setHeader(headers.at(now.revision()))
                .build()));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> responseObserver) {
    return new KeepAliveStream(
        this::keepAlive, (ServerCallStreamObserver<LeaseKeepAliveResponse>) responseObserver);
  }

  /**
   * Renews a lease. As in etcd, the revision of the header is taken before that. A lease that does not exist has a time
   * to live of 0.
   */
  private CompletableFuture<LeaseKeepAliveResponse> keepAlive(long id) {
    return now()
        .thenCompose(now -> client
            .leases()
            .keepAliveOnce(id)
            .thenApply(ttl -> LeaseKeepAliveResponse.newBuilder()
                .setHeader(headers.at(now.revision()))
                .setID(id)
                .setTTL(ttl)
                .build()));
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> client
            .leases()
            .timeToLive(request.getID(), request.getKeys())
            .thenCombine(now(), this::timeToLive));
  }

  private LeaseTimeToLiveResponse timeToLive(LeaseStatus status, OracleState now) {
    LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
        .setHeader(headers.at(now.revision()))
        .setID(status.id())
        .setTTL(status.ttlSeconds())
        .setGrantedTTL(status.grantedTtlSeconds());
    status.keys().stream().map(Bytes::toByteString).forEach(response::addKeys);
    return response.build();
  }

  @Override
  public void leaseLeases(
      LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> client.leases().listByExpiry().thenCombine(now(), (ids, now) -> {
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(headers.at(now.revision()));
          ids.forEach(id -> response.addLeasesBuilder().setID(id));
          return response.build();
        }));
  }

  private CompletableFuture<OracleState> now() {
    return client.placement().oracle().current();
  }
}
