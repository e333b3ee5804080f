package io.quorate.store.listen;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.store.serve.RequestMetrics;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Counts the calls of etcd's API under the names and labels that etcd uses. Thread-safe. */
public final class GrpcMetrics implements ServerInterceptor {
  private final MeterRegistry registry;
  private final Map<String, MethodMeters> methods = new ConcurrentHashMap<>();

  public GrpcMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  public ServerServiceDefinition observe(ServerServiceDefinition service) {
    return ServerInterceptors.intercept(service, this);
  }

  /** Returns the name of a status code in gRPC for Go. */
  static String codeName(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default ->
        Arrays.stream(code.name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    };
  }

  private final class MethodMeters {
    final Tags tags;
    final Counter started;
    final Timer handling;
    final Map<Status.Code, Counter> handled = new ConcurrentHashMap<>();

    MethodMeters(MethodDescriptor<?, ?> method) {
      String type = switch (method.getType()) {
        case UNARY, UNKNOWN -> "unary";
        case CLIENT_STREAMING -> "client_stream";
        case SERVER_STREAMING -> "server_stream";
        case BIDI_STREAMING -> "bidi_stream";
      };
      tags = Tags.of(
          "grpc_type",
          type,
          "grpc_service",
          String.valueOf(method.getServiceName()),
          "grpc_method",
          String.valueOf(method.getBareMethodName()));
      started = Counter.builder("grpc.server.started")
          .description("calls of etcd's API that have started")
          .tags(tags)
          .register(registry);
      handling = Timer.builder("grpc.server.handling")
          .description("duration of calls of etcd's API")
          .tags(tags)
          .serviceLevelObjectives(RequestMetrics.BUCKETS)
          .register(registry);
    }

    Counter register(Status.Code code) {
      return Counter.builder("grpc.server.handled")
          .description("calls of etcd's API that have ended")
          .tags(tags.and("grpc_code", codeName(code)))
          .register(registry);
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    ObservedCall<Q, A> observed = new ObservedCall<>(
        call,
        methods.computeIfAbsent(method.getFullMethodName(), name -> new MethodMeters(method)));
    return new SimpleForwardingServerCallListener<>(next.startCall(observed, headers)) {
      @Override
      public void onCancel() {
        Deadline deadline = Context.current().getDeadline();
        observed.end(
            deadline != null && deadline.isExpired()
                ? Status.Code.DEADLINE_EXCEEDED
                : Status.Code.CANCELLED);
        super.onCancel();
      }
    };
  }

  private static final class ObservedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final MethodMeters meters;
    private final long startedNanos = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();

    ObservedCall(ServerCall<Q, A> call, MethodMeters meters) {
      super(call);
      this.meters = meters;
      meters.started.increment();
    }

    void end(Status.Code code) {
      if (ended.compareAndSet(false, true)) {
        meters.handled.computeIfAbsent(code, meters::register).increment();
        meters.handling.record(System.nanoTime() - startedNanos, TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end(status.getCode());
      super.close(status, trailers);
    }
  }
}
