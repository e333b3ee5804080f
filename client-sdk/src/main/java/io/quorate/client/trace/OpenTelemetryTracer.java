package io.quorate.client.trace;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.quorate.api.Api;
import io.quorate.trace.RequestTracer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Spans of OpenTelemetry. Needs {@code opentelemetry-api}, which is an optional dependency.
 * Thread-safe.
 */
@Api
public final class OpenTelemetryTracer implements RequestTracer {
  private static final String SCOPE = "io.quorate";
  private static final String TRACEPARENT = "traceparent";
  private static final String AGENT = "io.opentelemetry.javaagent.OpenTelemetryAgent";
  private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();

  private static final TextMapGetter<String> HEADER =
      (parent, key) -> key.equals(TRACEPARENT) ? parent : null;

  private final Tracer tracer;

  private OpenTelemetryTracer(Tracer tracer) {
    this.tracer = tracer;
  }

  /** A tracer for {@code ClientConfig.withTracer}. */
  public static RequestTracer of(OpenTelemetry telemetry) {
    return telemetry.getTracerProvider().equals(TracerProvider.noop())
        ? NONE
        : new OpenTelemetryTracer(telemetry.getTracer(SCOPE));
  }

  /**
   * What the process is configured for, for example by OpenTelemetry's Java agent; makes no spans
   * if that is nothing.
   */
  public static RequestTracer global() {
    // Without either, get() would set the global one, and the program could no longer do so.
    return GlobalOpenTelemetry.isSet() || hasAgent() ? of(GlobalOpenTelemetry.get()) : NONE;
  }

  /** Returns whether OpenTelemetry's Java agent runs. It answers get(), but isSet() stays false. */
  private static boolean hasAgent() {
    try {
      Class.forName(AGENT, /* initialize= */ false, ClassLoader.getSystemClassLoader());
      return true;
    } catch (ClassNotFoundException noAgent) {
      return false;
    }
  }

  @Override
  public Span begin(Side side, String operation, String parent) {
    Context context =
        parent.isEmpty() ? Context.current() : W3C.extract(Context.root(), parent, HEADER);
    io.opentelemetry.api.trace.Span span = tracer
        .spanBuilder(operation)
        .setParent(context)
        .setSpanKind(side == Side.CLIENT ? SpanKind.CLIENT : SpanKind.SERVER)
        .startSpan();
    return span.getSpanContext().isValid() ? new Recorded(span, context.with(span)) : Span.NONE;
  }

  @Override
  public String current() {
    return traceparent(Context.current());
  }

  private static String traceparent(Context context) {
    Map<String, String> headers = new HashMap<>();
    W3C.inject(context, headers, (carrier, name, value) -> {
      if (carrier != null) {
        carrier.put(name, value);
      }
    });
    return headers.getOrDefault(TRACEPARENT, "");
  }

  private record Recorded(io.opentelemetry.api.trace.Span span, Context context) implements Span {
    @Override
    public String traceparent() {
      return OpenTelemetryTracer.traceparent(context);
    }

    @Override
    public void run(Runnable task) {
      context.wrap(task).run();
    }

    @Override
    public void end(@Nullable String failure) {
      if (failure != null) {
        span.setStatus(StatusCode.ERROR, failure);
      }
      span.end();
    }
  }
}
