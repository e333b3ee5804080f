package io.quorate.store.serve;

import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.client.NamespaceClients;
import io.quorate.client.placement.OracleClient;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.namespace.NamespaceSelector;
import io.quorate.memory.RequestMemory;
import io.quorate.model.RegionError;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.RateLimit;
import io.quorate.namespace.Selection;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceReport;
import io.quorate.proto.Response;
import io.quorate.proto.StoreStats;
import io.quorate.region.engine.StoreEngine;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Gives each stream of the SDK its way to the regions of its namespace. Owned by the store.
 * Thread-safe; never blocks.
 */
public final class NamespaceGuards {
  private final AccessGuard ofDefault;
  private final EngineDispatch dispatch;
  private final RequestMemory memory;
  private final OracleClient oracle;
  private final Supplier<NamespaceTable> table;
  private final Supplier<NamespaceClients> clients;
  private final Map<Integer, Shared> shared = new ConcurrentHashMap<>();

  /** What the streams of one namespace have in common. */
  private record Shared(NamespaceLoad load, RateLimit limit) {}

  public NamespaceGuards(
      AccessGuard ofDefault,
      EngineDispatch dispatch,
      OracleClient oracle,
      Supplier<NamespaceClients> clients,
      RequestMemory memory) {
    this.memory = memory;
    this.ofDefault = ofDefault;
    this.dispatch = dispatch;
    this.oracle = oracle;
    this.table = oracle::namespaces;
    this.clients = clients;
    shared.put(NamespaceKeys.DEFAULT, new Shared(dispatch.load(), new RateLimit()));
  }

  /** Returns the guard for a new stream. */
  public StreamGuard guard(Selection selection) {
    long run = NamespaceSelector.copyRun();
    Supplier<Optional<InboundCopy>> known = () -> oracle.newestKnown().term() == 0
        ? Optional.empty()
        : Optional.of(table.get().copy(selection.namespace()));
    return new StreamGuard(
        access(selection), regions -> new CopyGate(run, known, oracle::current, regions));
  }

  private AccessGuard access(Selection selection) {
    int id = selection.namespace();
    if (id == NamespaceKeys.DEFAULT) {
      return ofDefault;
    }
    KeyMapping keys = new KeyMapping(id);
    Shared own =
        shared.computeIfAbsent(id, any -> new Shared(new NamespaceLoad(), new RateLimit()));
    RegionDispatch regions = whileOpen(selection, dispatch.in(keys, own.load()));
    AccessGuard guard = selection.isByOperator()
        ? ofDefault.forOperators(regions)
        : ofDefault.forUsers(
            regions,
            next -> limited(id, own.limit(), next),
            clients.get().users(id),
            () -> table.get().isDropped(id));
    if (!selection.caller().isSystem()) {
      guard.start(id, clients.get().of(id), dispatch.engine(), memory.of(id));
    }
    return guard;
  }

  /** A migration leaves watches to its forwarding gateways. They show none of its keys. */
  private Optional<Status> refusalOfWatches(Selection selection, long run) {
    if (isSuspendedFor(selection)) {
      return Optional.of(AuthError.NAMESPACE_SUSPENDED.status());
    }
    InboundCopy copy = table.get().copy(selection.namespace());
    if (run != InboundCopies.NO_RUN || !InboundCopies.isClosed(copy) || copy.getMigration()) {
      return Optional.empty();
    }
    Futures.ignore(oracle.current());
    return Optional.of(Status.UNAVAILABLE.withDescription(InboundCopies.reason(copy)));
  }

  private boolean isSuspendedFor(Selection selection) {
    return !selection.isByOperator() && table.get().isSuspended(selection.namespace());
  }

  /**
   * Only operators reach a suspended namespace, and only the stores' own clients, which delete its
   * keys, a dropped one.
   */
  private RegionDispatch whileOpen(Selection selection, RegionDispatch regions) {
    if (NamespaceSelector.isCleaner()) {
      return regions;
    }
    return (envelope, request, sink) -> {
      if (table.get().isDropped(selection.namespace())) {
        sink.accept(AccessGuard.refused(request, AuthError.NAMESPACE_NOT_FOUND.text()));
      } else if (isSuspendedFor(selection)) {
        sink.accept(AccessGuard.refused(request, AuthError.NAMESPACE_SUSPENDED.text()));
      } else {
        regions.handle(envelope, request, sink);
      }
    };
  }

  /** A request above the rate waits in its client, which retries it until its deadline. */
  private RegionDispatch limited(int id, RateLimit limit, RegionDispatch regions) {
    return (envelope, request, sink) -> {
      long rate = table.get().find(id).map(info -> info.getSettings().getRate()).orElse(0L);
      if (rate == 0 || RequestKind.of(request).isUrgent()) {
        regions.handle(envelope, request, sink);
        return;
      }
      int bytes = request.getSerializedSize();
      boolean large = bytes >= RateLimit.TOKEN_BYTES
          || (request.hasRange() && !Wire.range(request.getRange().getRange()).isSingle());
      long wait = limit.reserve(rate, large, bytes, 0, System.nanoTime());
      if (wait > 0) {
        int millis = (int) Math.min(1000, 1 + TimeUnit.NANOSECONDS.toMillis(wait));
        sink.accept(Response.newBuilder()
            .setRequestId(request.getRequestId())
            .setRegionError(Wire.error(new RegionError.ServerBusy(
                millis, "etcdserver: too many requests: the rate of the namespace is " + rate)))
            .build());
        return;
      }
      regions.handle(envelope, request, response -> {
        limit.charge(large, response.getSerializedSize(), System.nanoTime());
        sink.accept(response);
      });
    };
  }

  /** Returns what a new stream of watches needs of its namespace. */
  public WatchScope watches(Selection selection) {
    int id = selection.namespace();
    long run = NamespaceSelector.copyRun();
    StoreEngine engine = dispatch.engine();
    return new WatchScope(
        access(selection),
        new KeyMapping(id),
        engine::connect,
        region -> engine.region(region).map(found -> found.descriptor().range()),
        () -> table.get().isDropped(id),
        () -> refusalOfWatches(selection, run));
  }

  /** Adds the recent load of each namespace. */
  public void addTo(StoreStats.Builder stats) {
    NamespaceTable known = table.get();
    shared.keySet().removeIf(known::isDropped);
    long now = System.nanoTime();
    long revision = dispatch.engine().highestRevision();
    stats.getNamespacesBuilder().setWritesRevision(revision);
    shared.forEach((id, own) -> {
      long writes = own.load().reportWrites(revision);
      if (writes > 0) {
        stats.getNamespacesBuilder().putWrites(id, writes);
      }
      NamespaceReport.Load load = own.load().recent(now);
      if (load.getRequests() > 0) {
        stats.getNamespacesBuilder().putLoads(id, load);
      }
    });
  }
}
