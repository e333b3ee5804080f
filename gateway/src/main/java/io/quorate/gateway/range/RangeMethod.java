package io.quorate.gateway.range;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.ServerCalls.UnaryMethod;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.io.InputStream;

/**
 * etcd's Range method, whose response is a {@link RangeResponse} or an {@link EncodedRange}.
 * Clients see no difference. Stateless.
 *
 * @deprecated the gateway does not use this class
 */
@Deprecated
public final class RangeMethod {
  private static final Marshaller<Object> RESPONSES = new Marshaller<>() {
    @Override
    public InputStream stream(Object response) {
      return response instanceof EncodedRange encoded
          ? encoded.stream()
          : KVGrpc.getRangeMethod().streamResponse((RangeResponse) response);
    }

    // Called only for in-process calls, which receive an encoded response unchanged.
    @Override
    public Object parse(InputStream stream) {
      if (stream instanceof EncodedRange.Stream encoded) {
        encoded.response().detach();
        return encoded.response();
      }
      return KVGrpc.getRangeMethod().parseResponse(stream);
    }
  };

  private static final MethodDescriptor<RangeRequest, Object> METHOD =
      KVGrpc.getRangeMethod().toBuilder(KVGrpc.getRangeMethod().getRequestMarshaller(), RESPONSES)
          .build();

  private RangeMethod() {}

  /** Returns the method descriptor for in-process callers, which can handle an encoded response. */
  public static MethodDescriptor<RangeRequest, Object> descriptor() {
    return METHOD;
  }

  /** Returns the KV service with another implementation of Range. */
  public static ServerServiceDefinition replace(
      ServerServiceDefinition service, UnaryMethod<RangeRequest, Object> range) {
    ServiceDescriptor old = service.getServiceDescriptor();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(old.getName()).setSchemaDescriptor(old.getSchemaDescriptor());
    for (MethodDescriptor<?, ?> method : old.getMethods()) {
      descriptor.addMethod(isRange(method) ? METHOD : method);
    }
    ServerServiceDefinition.Builder replaced = ServerServiceDefinition.builder(descriptor.build());
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      if (isRange(method.getMethodDescriptor())) {
        replaced.addMethod(METHOD, ServerCalls.asyncUnaryCall(range));
      } else {
        replaced.addMethod(method);
      }
    }
    return replaced.build();
  }

  private static boolean isRange(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().equals(METHOD.getFullMethodName());
  }
}
