package io.quorate.migration;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.lock.LockGrpc;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;

/**
 * Builds services with the methods of others, whose calls go where a {@link CallGate} sends them.
 * Stateless.
 */
final class ForwardedServices {
  private static final String MEMBER_LIST = ClusterGrpc.getMemberListMethod().getFullMethodName();

  /** Calls with one request and one response that wait for other clients. */
  private static final Set<String> WAITING = Set.of(
      LockGrpc.getLockMethod().getFullMethodName(),
      ElectionGrpc.getCampaignMethod().getFullMethodName());

  private ForwardedServices() {}

  /**
   * Returns a service with the same methods.
   *
   * @param url address of the gateway, its only member: clients must not connect to a member of
   *     either cluster
   * @param cluster channel to the service itself
   */
  static ServerServiceDefinition of(
      ServerServiceDefinition service, String url, Channel old, Channel cluster, CallGate gate) {
    ServerServiceDefinition.Builder built =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    for (MethodDescriptor<?, ?> method : service.getServiceDescriptor().getMethods()) {
      if (method.getFullMethodName().equals(MEMBER_LIST)) {
        byte[] members = members(url);
        built.addMethod(raw(method), ServerCalls.asyncUnaryCall((request, responseObserver) -> {
          responseObserver.onNext(members);
          responseObserver.onCompleted();
        }));
      } else {
        boolean endless = method.getType() != MethodDescriptor.MethodType.UNARY
            || WAITING.contains(method.getFullMethodName());
        built.addMethod(
            raw(method), (call, headers) -> forward(call, headers, old, cluster, endless, gate));
      }
    }
    return built.build();
  }

  private static ServerCall.Listener<byte[]> forward(
      ServerCall<byte[], byte[]> call,
      Metadata headers,
      Channel old,
      Channel cluster,
      boolean endless,
      CallGate gate) {
    ForwardedCall forwarded = new ForwardedCall(
        call, headers, old, cluster, endless, Context.current().getDeadline(), gate);
    if (!gate.enter(forwarded)) {
      call.close(
          Status.UNAVAILABLE.withDescription(
              "quorate: too many calls wait for the new cluster; retry"),
          new Metadata());
    }
    return forwarded;
  }

  private static byte[] members(String url) {
    return MemberListResponse.newBuilder()
        .addMembers(
            Member.newBuilder().setID(1).setName("gateway").addClientURLs(url).addPeerURLs(url))
        .build()
        .toByteArray();
  }

  private static MethodDescriptor<byte[], byte[]> raw(MethodDescriptor<?, ?> method) {
    return method.toBuilder(Raw.INSTANCE, Raw.INSTANCE)
        .setSchemaDescriptor(null)
        .build();
  }

  /** Leaves messages as they are. */
  private enum Raw implements MethodDescriptor.Marshaller<byte[]> {
    INSTANCE;

    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        if (!(stream instanceof KnownLength)) {
          return stream.readAllBytes();
        }
        if (stream.available() > ForwardingHost.messageBytesMax()) {
          // A response of the new cluster, whose channel in this process has no limit of its own.
          throw Status.RESOURCE_EXHAUSTED
              .withDescription("quorate: the response exceeds maximum size "
                  + ForwardingHost.messageBytesMax() + " of a forwarding gateway")
              .asRuntimeException();
        }
        // Without a second copy of a large message.
        byte[] message = new byte[stream.available()];
        new DataInputStream(stream).readFully(message);
        return message;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
