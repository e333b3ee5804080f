package io.quorate.store.serve;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.Reservation;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.MessageMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.Envelope;
import io.quorate.proto.RefusalCode;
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
 * Passes each request of one namespace to its region on this store, and translates its keys.
 * Regions of other namespaces appear to be missing. Thread-safe.
 *
 * @param engine all regions of the store
 * @param slowLog sees each request and its response
 * @param metrics the same
 * @param tracer makes spans of the requests that clients trace
 * @param memory memory of the namespace
 */
public record EngineDispatch(
    StoreEngine engine,
    SlowLog slowLog,
    RequestMetrics metrics,
    RequestTracer tracer,
    MessageMapping mapping,
    NamespaceLoad load,
    RequestMemory memory)
    implements RegionDispatch {
  public static EngineDispatch of(
      StoreEngine engine, RequestLogConfig config, RequestMemory memory, MeterRegistry registry) {
    return new EngineDispatch(
        engine,
        SlowLog.of(config),
        new RequestMetrics(registry, System.nanoTime()),
        config.tracer(),
        new MessageMapping(new KeyMapping(NamespaceKeys.DEFAULT)),
        new NamespaceLoad(),
        memory);
  }

  /** Returns the dispatch of another namespace. */
  EngineDispatch in(KeyMapping keys, NamespaceLoad itsLoad) {
    return new EngineDispatch(
        engine,
        slowLog,
        metrics,
        tracer,
        new MessageMapping(keys),
        itsLoad,
        memory.of(keys.namespace()));
  }

  private boolean isOwn(RegionDescriptor region) {
    return NamespaceKeys.serves(region.range(), mapping.keys().namespace());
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
    Optional<RegionHost> region = engine
        .region(new RegionId(request.getRegionId()))
        .filter(found -> isOwn(found.descriptor()));
    boolean mapped =
        region.isPresent() && mapping.keys().appliesTo(region.get().descriptor().range());
    Request stored;
    try {
      stored = mapped ? mapping.stored(request) : request;
    } catch (IllegalArgumentException reserved) {
      sink.accept(Response.newBuilder()
          .setRequestId(request.getRequestId())
          .setRefusal(io.quorate.proto.Refusal.newBuilder()
              .setCode(RefusalCode.INVALID_ARGUMENT)
              .setMessage(String.valueOf(reserved.getMessage())))
          .build());
      return;
    }
    dispatch(region, envelope, stored, response -> sink.accept(mapping.visible(response, mapped)));
  }

  private void dispatch(
      Optional<RegionHost> region, Envelope envelope, Request request, Consumer<Response> sink) {
    Request.BodyCase kind = request.getBodyCase();
    RegionId id = new RegionId(request.getRegionId());
    if (region.isPresent()) {
      StageTimes times = slowLog.begin();
      long startedAt = System.nanoTime();
      Reservation reserved = new Reservation(memory.responsesOf(envelope.getClientId()));
      region
          .get()
          .handle(
              new RegionRequest(
                  request,
                  envelope.getUser(),
                  envelope.getAuthRevision(),
                  envelope.getClientId(),
                  times,
                  reserved),
              response -> {
                long nanos = System.nanoTime() - startedAt;
                metrics.record(kind, RequestText.result(response), nanos);
                load.record(nanos);
                load.countWrite(request, response);
                times.delays(startedAt + nanos).forEach(metrics::recordDelay);
                slowLog.end(request, times, response);
                // The stream counts the response from here on.
                try (reserved) {
                  sink.accept(response);
                }
              });
    } else {
      RegionError notHere = engine
          .partOf(id)
          .filter(this::isOwn)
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
