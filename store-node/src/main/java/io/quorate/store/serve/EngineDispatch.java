package io.quorate.store.serve;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.StoreStats;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.store.RequestLogConfig;
import io.quorate.trace.RequestTracer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes each request to its region on this store. Thread-safe.
 *
 * @param engine all regions of the store
 * @param slowLog sees each request and its response
 * @param metrics the same
 * @param tracer makes spans of the requests that clients trace
 */
public record EngineDispatch(
    StoreEngine engine, SlowLog slowLog, RequestMetrics metrics, RequestTracer tracer)
    implements RegionDispatch {
  public static EngineDispatch of(
      StoreEngine engine, RequestLogConfig config, MeterRegistry registry) {
    return new EngineDispatch(
        engine,
        SlowLog.of(config),
        new RequestMetrics(registry, System.nanoTime()),
        config.tracer());
  }

  /** Adds the summary of the recent requests. */
  public void addTo(StoreStats.Builder stats) {
    stats.setRequests(metrics.recent(System.nanoTime()).toBuilder().addAllSlow(slowLog.newest()));
  }

  @Override
  public void handle(Envelope envelope, Request request, Consumer<Response> sink) {
    if (request.getTrace().isEmpty()) {
      dispatch(envelope, request, sink);
      return;
    }
    RequestTracer.Span span = tracer.begin(
        RequestTracer.Side.SERVER,
        "quorate store " + RequestText.operation(request.getBodyCase()),
        request.getTrace());
    String trace = span.traceparent();
    // What other processes do for the request belongs to the store's span.
    Request traced =
        trace.isEmpty() ? request : request.toBuilder().setTrace(trace).build();
    dispatch(envelope, traced, response -> {
      String result = RequestText.result(response);
      span.end(result.equals(RequestText.OK) ? null : result);
      sink.accept(response);
    });
  }

  private void dispatch(Envelope envelope, Request request, Consumer<Response> sink) {
    Request.BodyCase kind = request.getBodyCase();
    RegionId id = new RegionId(request.getRegionId());
    Optional<RegionHost> region = engine.region(id);
    if (region.isPresent()) {
      StageTimes times = slowLog.begin();
      long startedAt = System.nanoTime();
      region
          .get()
          .handle(
              new RegionRequest(
                  request,
                  envelope.getUser(),
                  envelope.getAuthRevision(),
                  envelope.getClientId(),
                  times),
              response -> {
                metrics.record(kind, RequestText.result(response), System.nanoTime() - startedAt);
                if (times != null) {
                  slowLog.end(request, times, response);
                }
                sink.accept(response);
              });
    } else {
      RegionError notHere = engine
          .partOf(id)
          .<RegionError>map(whole -> new RegionError.EpochMismatch(
              List.of(whole), "region " + id + " was merged into " + whole.id()))
          .orElseGet(
              () -> new RegionError.RegionNotFound(id, "region " + id + " is not on this store"));
      Response response = Response.newBuilder()
          .setRequestId(request.getRequestId())
          .setRegionError(Wire.error(notHere))
          .build();
      metrics.record(kind, RequestText.result(response), 0);
      sink.accept(response);
    }
  }
}
