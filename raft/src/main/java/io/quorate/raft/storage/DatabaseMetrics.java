package io.quorate.raft.storage;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.quorate.api.Internal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Registers the metrics of the database and its log writer. The values are read only when they are
 * collected. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class DatabaseMetrics {
  private DatabaseMetrics() {}

  public static void bind(MeterRegistry registry, RaftDatabase database) {
    bytes(
        registry,
        database,
        "total.sst.files",
        "rocksdb.total-sst-files-size",
        "size of all data files");
    bytes(
        registry,
        database,
        "memtables",
        "rocksdb.cur-size-all-mem-tables",
        "size of unflushed writes");
    bytes(
        registry, database, "block.cache", "rocksdb.block-cache-usage", "size of the block cache");
    bytes(
        registry,
        database,
        "block.cache.pinned",
        "rocksdb.block-cache-pinned-usage",
        "size of pinned blocks in the block cache");
    bytes(
        registry,
        database,
        "pending.compaction",
        "rocksdb.estimate-pending-compaction-bytes",
        "estimated bytes that compaction still has to rewrite");
    number(registry, database, "compactions.running", "rocksdb.num-running-compactions");
    number(registry, database, "flushes.running", "rocksdb.num-running-flushes");
    number(registry, database, "background.errors", "rocksdb.background-errors");
    number(registry, database, "write.stopped", "rocksdb.is-write-stopped");
    FunctionCounter.builder(
            "quorate.rocksdb.wal.bypassed", database.bypass(), WalBypass::unloggedBytes)
        .baseUnit(BaseUnits.BYTES)
        .description("writes that bypassed the write-ahead log")
        .register(registry);
    FunctionCounter.builder(
            "quorate.rocksdb.wal.bypass.suspensions", database.bypass(), WalBypass::suspensions)
        .description("times that unlogged data had to be flushed for another write")
        .register(registry);
    bindLog(registry, database);
  }

  private static void bindLog(MeterRegistry registry, RaftDatabase database) {
    LogWriter writer = database.logWriter();
    FunctionCounter.builder(
            "quorate.raft.log.appends", writer, log -> log.stats().appends())
        .description("log appends of raft groups; divided by syncs: the size of a group commit")
        .register(registry);
    FunctionCounter.builder(
            "quorate.raft.log.written", writer, log -> log.stats().bytes())
        .baseUnit(BaseUnits.BYTES)
        .description("records appended")
        .register(registry);
    FunctionTimer.builder(
            "quorate.raft.log.syncs",
            writer,
            log -> log.stats().syncs(),
            log -> log.stats().nanos(),
            TimeUnit.NANOSECONDS)
        .description("group commits: one write and one sync each")
        .register(registry);
    // etcd's name and buckets, for its alerts and dashboards.
    Timer syncs = Timer.builder("etcd.disk.wal.fsync.duration")
        .description("write and sync of one group commit of the Raft log")
        .serviceLevelObjectives(IntStream.range(0, 14)
            .mapToObj(i -> Duration.ofMillis(1L << i))
            .toArray(Duration[]::new))
        .register(registry);
    database.operations().setSyncListener(nanos -> syncs.record(nanos, TimeUnit.NANOSECONDS));
    Gauge.builder("quorate.raft.log.queued", database, RaftDatabase::queuedLogBytes)
        .baseUnit(BaseUnits.BYTES)
        .description("size of the records queued for the writer")
        .register(registry);
  }

  private static void bytes(
      MeterRegistry registry, RaftDatabase database, String name, String property, String what) {
    Gauge.builder("quorate.rocksdb." + name, database, db -> db.property(property))
        .baseUnit(BaseUnits.BYTES)
        .description(what)
        .register(registry);
  }

  private static void number(
      MeterRegistry registry, RaftDatabase database, String name, String property) {
    Gauge.builder("quorate.rocksdb." + name, database, db -> db.property(property))
        .description(property)
        .register(registry);
  }
}
