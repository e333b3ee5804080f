package io.quorate.region.watch;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.MemoryPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;

/** Metrics of the watches on one store. Owned by the store's engine. Thread-safe. */
final class WatchMeters {
  private final AtomicInteger watchers = new AtomicInteger();
  private final AtomicLong behind = new AtomicLong();
  private final Counter delivered;
  private final Counter overflows;
  private final Counter changesRead;
  private final Counter fullScans;

  WatchMeters(MeterRegistry metrics, MemoryPool store) {
    gauge(metrics, "quorate.watch.watchers", "watches open", watchers, AtomicInteger::get);
    gauge(
        metrics,
        "quorate.watch.behind",
        "watches that catch up from disk",
        behind,
        AtomicLong::get);
    gauge(metrics, "quorate.watch.queued", "bytes of queued watch events", store, MemoryPool::used);
    this.delivered = Counter.builder("quorate.watch.events")
        .description("watch events sent to connections")
        .register(metrics);
    this.overflows = Counter.builder("quorate.watch.overflows")
        .description("event queues dropped because the watcher was too slow")
        .register(metrics);
    this.changesRead = Counter.builder("quorate.watch.changes.read")
        .description("change index entries read for watches that catch up")
        .register(metrics);
    this.fullScans = Counter.builder("quorate.watch.full.scans")
        .description("full scans for watches that catch up")
        .register(metrics);
  }

  private static <T> void gauge(
      MeterRegistry metrics, String name, String what, T of, ToDoubleFunction<T> value) {
    Gauge.builder(name, of, value).description(what).register(metrics);
  }

  void opened() {
    watchers.incrementAndGet();
  }

  void closed() {
    watchers.decrementAndGet();
  }

  void behind(int change) {
    behind.addAndGet(change);
  }

  void delivered(int events) {
    delivered.increment(events);
  }

  void overflowed() {
    overflows.increment();
  }

  void read(int changes) {
    changesRead.increment(changes);
  }

  void countFullScan() {
    fullScans.increment();
  }
}
