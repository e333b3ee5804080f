package io.quorate.client.sim;

import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.Wire;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.AllocateIdsResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.LookupRegionsRequest;
import io.quorate.proto.LookupRegionsResponse;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.RevisionResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Fake PD, which is the leader by default and answers from the actual state of the cluster.
 * Thread-safe.
 */
public final class SimPlacement extends PlacementServiceGrpc.PlacementServiceImplBase
    implements AutoCloseable {
  private final SimCluster cluster;
  private Server server;
  private final int port;
  private volatile int clusterLevel = Protocol.FEATURE_LEVEL_MAX;
  private volatile int supportedLevel = Protocol.FEATURE_LEVEL_MAX;
  private volatile int announced;
  private final AtomicInteger lookups = new AtomicInteger();
  private final AtomicInteger oracleMessages = new AtomicInteger();
  private volatile long term = 5;
  private volatile int leaderPort;
  private volatile boolean silentOracle;
  private volatile boolean silentHeartbeats;
  private final AtomicInteger ignoredMemberRequests = new AtomicInteger();
  private final AtomicInteger responsesBeforeFounding = new AtomicInteger();
  private volatile @Nullable PlacementError lookupRefusal;
  private final AtomicLong idBound = new AtomicLong();
  private volatile List<Integer> memberPorts = List.of();

  public SimPlacement(SimCluster cluster) {
    this.cluster = cluster;
    this.server = SimCluster.serve(this, 0);
    this.port = server.getPort();
    this.leaderPort = port;
    this.announced = port;
    this.memberPorts = List.of(port);
  }

  public int port() {
    return port;
  }

  /** Returns the port that clients receive. */
  int announced() {
    return announced;
  }

  /** Makes clients connect to this port, which forwards to this member. */
  public void announce(int forwarded) {
    announced = forwarded;
  }

  /** Returns the number of region lookups received. */
  public int lookups() {
    return lookups.get();
  }

  public int oracleMessages() {
    return oracleMessages.get();
  }

  /** Sets the members and the leader that this member reports. */
  public void group(List<Integer> ports, int leader, long newTerm) {
    memberPorts = List.copyOf(ports);
    leaderPort = leader;
    term = newTerm;
  }

  public void silenceOracle(boolean silent) {
    silentOracle = silent;
  }

  /**
   * Accepts heartbeats without a response, like a hanging process whose kernel still acknowledges
   * packets.
   */
  public void silenceHeartbeats(boolean silent) {
    silentHeartbeats = silent;
  }

  /** Refuses the first lookup with this message, and responds to no later one. */
  public void refuseLookupThenHang(String message) {
    lookupRefusal = PlacementError.newBuilder()
        .setCode(PlacementError.Code.INVALID)
        .setMessage(message)
        .build();
  }

  /**
   * Reports no cluster id in this many responses to Members, like a new leader that has not created
   * its cluster yet.
   */
  public void foundAfter(int responses) {
    responsesBeforeFounding.set(responses);
  }

  public void ignoreMemberRequests(int requests) {
    ignoredMemberRequests.set(requests);
  }

  private boolean leads() {
    return leaderPort == port;
  }

  private Envelope envelope() {
    return Envelope.newBuilder()
        .setClusterId(SimCluster.CLUSTER_ID)
        .setProtocolVersion(1)
        .build();
  }

  private PlacementError error() {
    return leads()
        ? PlacementError.getDefaultInstance()
        : PlacementError.newBuilder()
            .setCode(PlacementError.Code.NOT_LEADER)
            .setMessage("not the leader")
            .setLeaderAddress(leaderPort == 0 ? "" : "127.0.0.1:" + leaderPort)
            .build();
  }

  /** Sets the feature level of the cluster, and the highest one that this PD supports. */
  public void levels(int ofCluster, int supported) {
    clusterLevel = ofCluster;
    supportedLevel = supported;
  }

  @Override
  public void members(MembersRequest request, StreamObserver<MembersResponse> observer) {
    if (ignoredMemberRequests.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      return;
    }
    MembersResponse.Builder response = MembersResponse.newBuilder()
        .setEnvelope(envelope())
        .setTerm(term)
        .setBootstrapped(true)
        .setFeatureLevel(clusterLevel);
    response.getEnvelopeBuilder().setFeatureLevel(supportedLevel);
    if (responsesBeforeFounding.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      response.getEnvelopeBuilder().clearClusterId();
    }
    for (int member : memberPorts) {
      response.addMembers(PlacementMember.newBuilder()
          .setMemberId(member)
          .setAddress("127.0.0.1:" + (member == port ? announced : member)));
    }
    observer.onNext(response.setLeaderId(leaderPort).build());
    observer.onCompleted();
  }

  @Override
  public void lookupRegions(
      LookupRegionsRequest request, StreamObserver<LookupRegionsResponse> observer) {
    int number = lookups.incrementAndGet();
    PlacementError refusal = lookupRefusal;
    if (refusal != null) {
      if (number == 1) {
        observer.onNext(LookupRegionsResponse.newBuilder().setError(refusal).build());
        observer.onCompleted();
      }
      return;
    }
    LookupRegionsResponse.Builder response = LookupRegionsResponse.newBuilder().setError(error());
    if (request.getEnvelope().getClusterId() == 0) {
      response
          .getErrorBuilder()
          .setCode(PlacementError.Code.WRONG_CLUSTER)
          .setMessage("the request has no cluster id");
    } else if (leads()) {
      KeyRange range = switch (request.getByCase()) {
        case KEY -> KeyRange.single(Bytes.of(request.getKey()));
        case RANGE -> Wire.range(request.getRange());
        default -> KeyRange.ALL;
      };
      cluster.regions(range).stream()
          .limit(request.getLimit() == 0 ? 100 : request.getLimit())
          .forEach(region -> response.addRegions(located(region)));
      cluster.storeDescriptors().forEach(store -> response.addStores(Wire.store(store)));
    }
    observer.onNext(response.build());
    observer.onCompleted();
  }

  private static LocatedRegion located(SimCluster.Region region) {
    LocatedRegion.Builder located = LocatedRegion.newBuilder()
        .setRegion(Wire.region(region.descriptor()))
        .setTerm(region.term());
    region.leader().ifPresent(leader -> located.setLeader(Wire.peer(leader)));
    return located.build();
  }

  @Override
  public void allocateIds(
      AllocateIdsRequest request, StreamObserver<AllocateIdsResponse> observer) {
    if (leads()) {
      idBound.addAndGet(request.getCount());
    }
    observer.onNext(AllocateIdsResponse.newBuilder()
        .setError(error())
        .setLast(idBound.get())
        .build());
    observer.onCompleted();
  }

  @Override
  public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatResponse> observer) {
    return new Forwarding<>(observer) {
      @Override
      public void onNext(HeartbeatRequest heartbeat) {
        if (!silentHeartbeats) {
          observer.onNext(HeartbeatResponse.newBuilder()
              .setError(error())
              .setFeatureLevel(9)
              .build());
        }
      }
    };
  }

  @Override
  public StreamObserver<OracleRequest> oracle(StreamObserver<OracleResponse> observer) {
    return new Forwarding<>(observer) {
      @Override
      public void onNext(OracleRequest request) {
        oracleMessages.incrementAndGet();
        if (silentOracle) {
          return;
        }
        OracleResponse.Builder response =
            OracleResponse.newBuilder().setError(error()).setTerm(term).setCompacted(1);
        if (request.getAsksList().stream()
            .anyMatch(call -> call.getCount() > Protocol.MAX_REVISIONS_PER_REQUEST)) {
          response.setError(PlacementError.newBuilder().setCode(PlacementError.Code.INVALID));
        } else if (leads()) {
          for (RevisionRequest call : request.getAsksList()) {
            response.addAnswers(RevisionResponse.newBuilder()
                .setAskId(call.getAskId())
                .setRevision(
                    call.getCount() == 0
                        ? cluster.keyspace().revision()
                        : cluster.keyspace().nextRevisions(call.getCount())));
          }
        }
        observer.onNext(response.build());
      }
    };
  }

  /** Closes its side of the stream when the client closes the other one. */
  abstract static class Forwarding<T> implements StreamObserver<T> {
    private final StreamObserver<?> back;

    Forwarding(StreamObserver<?> back) {
      this.back = back;
    }

    @Override
    public void onError(Throwable failure) {
      // The client has disconnected.
    }

    @Override
    public void onCompleted() {
      back.onCompleted();
    }
  }

  public void stop() {
    SimCluster.stop(server);
  }

  public void restart() {
    server = SimCluster.serve(this, port);
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
