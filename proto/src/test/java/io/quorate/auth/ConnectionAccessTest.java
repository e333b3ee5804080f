package io.quorate.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.PlacementServiceGrpc;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Calls on a connection whose certificate is valid only for a cluster process. */
class ConnectionAccessTest {
  private final ClusterKey key = ClusterKey.random();
  private final String ofUser = key.sign(Principal.certified("root"), Callers.now() + 60);

  private static final class PeerCall extends ServerCall<ListStoresRequest, ListStoresResponse>
      implements ConnectionAccess {
    private Status.Code result = Status.Code.OK;

    @Override
    public boolean isClient() {
      return false;
    }

    @Override
    public Optional<Status> refusalAsPeer() {
      return Optional.empty();
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.newBuilder().set(KEY, this).build();
    }

    @Override
    public MethodDescriptor<ListStoresRequest, ListStoresResponse> getMethodDescriptor() {
      return PlacementServiceGrpc.getListStoresMethod();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      result = status.getCode();
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(ListStoresResponse message) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private Status.Code call(Map<Metadata.Key<String>, String> tokens) {
    Metadata headers = new Metadata();
    tokens.forEach(headers::put);
    PeerCall call = new PeerCall();
    var _ = Callers.proving(key, /* certificates= */ true)
        .interceptCall(call, headers, (same, sameHeaders) -> new ServerCall.Listener<>() {});
    return call.result;
  }

  @Test
  void processOfTheClusterCallsForItselfAndAsARelay() {
    String ofProcess = Callers.systemToken(key);
    assertThat(call(Map.of(Callers.TOKEN, ofProcess))).isEqualTo(Status.Code.OK);
    assertThat(call(Map.of(Callers.TOKEN, ofUser, Callers.RELAY_TOKEN, ofProcess)))
        .isEqualTo(Status.Code.OK);
  }

  @Test
  void callerWithoutTheClusterKeyIsRefused() {
    assertThat(call(Map.of())).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(call(Map.of(Callers.TOKEN, ofUser))).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(call(Map.of(Callers.TOKEN, ofUser, Callers.RELAY_TOKEN, ofUser)))
        .isEqualTo(Status.Code.UNAUTHENTICATED);
  }
}
