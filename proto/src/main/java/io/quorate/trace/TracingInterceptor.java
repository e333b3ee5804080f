package io.quorate.trace;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.trace.RequestTracer.Side;
import io.quorate.trace.RequestTracer.Span;

/**
 * Makes a span of each call whose caller traces it: such a call has the header {@code traceparent}.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class TracingInterceptor implements ServerInterceptor {
  private final RequestTracer tracer;

  public TracingInterceptor(RequestTracer tracer) {
    this.tracer = tracer;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String parent = TraceHeader.of(headers);
    // A span of the calling thread was made for this call, by OpenTelemetry's agent for example.
    if (parent == null || !tracer.current().isEmpty()) {
      return next.startCall(call, headers);
    }
    Span span = tracer.begin(Side.SERVER, call.getMethodDescriptor().getFullMethodName(), parent);
    if (span.equals(Span.NONE)) {
      return next.startCall(call, headers);
    }
    ServerCall<Q, A> traced = new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        span.end(status.isOk() ? null : status.toString());
        super.close(status, trailers);
      }
    };
    return new Traced<>(next.startCall(traced, headers), span);
  }

  /** Handles requests within the span. */
  private static final class Traced<Q> extends ForwardingServerCallListener<Q> {
    private final ServerCall.Listener<Q> next;
    private final Span span;

    Traced(ServerCall.Listener<Q> next, Span span) {
      this.next = next;
      this.span = span;
    }

    @Override
    protected ServerCall.Listener<Q> delegate() {
      return next;
    }

    @Override
    public void onMessage(Q message) {
      span.run(() -> super.onMessage(message));
    }

    /** Unary calls are handled here. */
    @Override
    public void onHalfClose() {
      span.run(super::onHalfClose);
    }

    @Override
    public void onCancel() {
      span.end("cancelled");
      super.onCancel();
    }
  }
}
