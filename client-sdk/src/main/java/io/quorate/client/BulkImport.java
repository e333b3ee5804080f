package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.bulk.ImportBatches;
import io.quorate.client.bulk.ImportEntries;
import io.quorate.client.bulk.ImportSender;
import io.quorate.client.placement.RegionSpread;
import io.quorate.concurrent.ParallelJobs;
import io.quorate.memory.Spool;
import io.quorate.memory.SpoolFile;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import io.quorate.proto.PutRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Loads many keys, several times faster than puts. Add the keys in any order, then call
 * {@link #run}. They are sorted in temporary files, which need free space of three times their
 * size, and which not even a killed process leaves behind. The range is split and spread over the
 * stores, which ingest sorted files.
 *
 * <p>An import is not atomic: each batch of up to 1 MiB has its own revision, and watchers receive
 * its events. A key that exists with the same value remains as it is, so an import can be repeated.
 * It needs the permissions to read and write its keys. Not thread-safe. Blocks. Must be closed.
 */
@Api
public final class BulkImport implements AutoCloseable {
  private static final int NAMED_KEYS = 10;
  private static final long MIN_REGION_BYTES = 64L << 20;
  private static final long MAX_REGION_BYTES = 512L << 20;
  private static final int REGIONS_PER_STORE = 2;

  private final QuorateClient client;
  private final Bytes prefix;
  private final ImportEntries entries;
  private final SpoolFile batchFile;
  private final ExpiringKeys expiring;
  private long expiringKeys;
  private Existing existing = Existing.REFUSE;
  private @Nullable ImportSender sender;
  private boolean started;
  private long sentBytes;

  /** What happens to a key that exists with another value. */
  public enum Existing {
    /** The import fails, before it writes anything unless the key is created meanwhile. */
    REFUSE,
    /** The key keeps its value. */
    SKIP,
    /** The key gets the imported value, as by a put. */
    REPLACE
  }

  /**
   * Progress of an import.
   *
   * @param keys number of keys that are in the cluster
   * @param total number of all keys of the import
   */
  public record Progress(long keys, long total) {}

  /**
   * How an import runs.
   *
   * @param resume whether to omit the search for keys with another value before the first write,
   *     which an interrupted import has done
   * @param parallel maximum number of batches in progress, at least 1. Fewer leave more to other
   *     clients
   */
  public record Options(boolean resume, int parallel) {
    public static final Options DEFAULT = new Options(false, 4);

    public Options {
      if (parallel < 1) {
        throw new IllegalArgumentException("parallel must be at least 1: " + parallel);
      }
    }
  }

  private BulkImport(KvClient target, Path directory) {
    this.client = target.base();
    this.prefix = target.prefix();
    this.entries = new ImportEntries(Spool.unlimited(directory));
    this.expiring = new ExpiringKeys(client, entries);
    this.batchFile = Spool.unlimited(directory).create();
  }

  /** Same as {@link #open(KvClient, Path)}. */
  public static BulkImport open(QuorateClient client, Path temporary) throws IOException {
    return open((KvClient) client, temporary);
  }

  /**
   * Starts an import whose temporary files are in the given directory. Its batches are no
   * {@link Operation}s, so they do not pass a wrapper of the client. Failures name keys with the
   * prefix of a view.
   */
  public static BulkImport open(KvClient client, Path temporary) throws IOException {
    if (!Files.isDirectory(temporary) || !Files.isWritable(temporary)) {
      throw new IOException(temporary + " is not a writable directory");
    }
    return new BulkImport(client, temporary);
  }

  /** Sets what happens to keys that exist with another value. Default: {@link Existing#REFUSE}. */
  public void onExisting(Existing choice) {
    requireNotStarted();
    existing = choice;
  }

  /**
   * Adds a key. Nothing is sent yet.
   *
   * @throws IllegalArgumentException if the key is empty, or too large for a put together with its
   *     value
   */
  public void add(Bytes key, Bytes value) throws IOException {
    add(key, value, "");
  }

  /**
   * Same, with the place where the key was read, such as a file and a line. The failure for a
   * repeated key names it.
   */
  public void add(Bytes key, Bytes value, String origin) throws IOException {
    add(key, value, Duration.ZERO, origin);
  }

  /**
   * Same, for a key that expires when this time has passed since its write; zero for never. Such
   * keys are as slow as puts.
   */
  public void add(Bytes key, Bytes value, Duration ttl, String origin) throws IOException {
    requireNotStarted();
    long ttlMillis = ttl.isZero() ? 0 : PutOptions.DEFAULT.withTtl(ttl).ttlMillis();
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key is empty");
    }
    Bytes stored = prefix.concat(key);
    if (stored.length() + value.length() > client.regions().limits().known().bytes() / 2) {
      requireFits(stored, value);
    }
    try {
      entries.add(stored, value, ttlMillis, origin);
      expiringKeys += ttlMillis == 0 ? 0 : 1;
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void requireFits(Bytes key, Bytes value) {
    RequestLimits needed = RequestLimits.forBytes(PutRequest.newBuilder()
        .setKey(key.toByteString())
        .setValue(value.toByteString())
        .build()
        .getSerializedSize());
    RequestLimits limits;
    try {
      limits = new ClientState(client).limits(needed, Optional.empty()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof QuorateException cause ? cause : e;
    }
    if (!limits.covers(needed)) {
      throw new IllegalArgumentException(
          "key and value exceed the request limit of " + limits.bytes() + " bytes");
    }
  }

  private void requireNotStarted() {
    if (started) {
      throw new IllegalStateException("the import has already run");
    }
  }

  /**
   * Writes all keys to the cluster. After a failure some of them may be there
   * ({@link #mayHaveWritten}): import the same data again.
   *
   * @param progress called on this thread after each batch
   * @return the number of keys, including those that existed
   * @throws IllegalArgumentException if a key was added twice, or exists with another value and is
   *     refused; nothing is written then
   */
  public long run(Options options, Consumer<Progress> progress)
      throws IOException, InterruptedException {
    requireNotStarted();
    started = true;
    try {
      ImportBatches batches = ImportBatches.write(entries, batchFile);
      if (expiringKeys == 0) {
        entries.close();
      }
      return batches.keys() + expiringKeys == 0 ? 0 : send(batches, options, progress);
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private long send(ImportBatches batches, Options options, Consumer<Progress> progress)
      throws InterruptedException {
    ImportSender to = new ImportSender(
        new ClientImportTarget(client),
        client.regions(),
        switch (existing) {
          case REFUSE -> ImportSender.OnConflict.REFUSE;
          case SKIP -> ImportSender.OnConflict.SKIP;
          case REPLACE -> ImportSender.OnConflict.REPLACE;
        });
    sender = to;
    if (existing == Existing.REFUSE && !options.resume()) {
      requireNoOtherValues(batches, to, options.parallel());
    }
    long total = batches.keys() + expiringKeys;
    AtomicLong done = new AtomicLong();
    if (batches.keys() > 0) {
      forEach(spread(batches), options.parallel(), batch -> to.send(batches.read(batch)), batch -> {
        sentBytes += batch.bytes();
        progress.accept(new Progress(done.addAndGet(batch.keys()), total));
      });
    }
    if (expiringKeys > 0) {
      expiring.write(existing, keys -> progress.accept(new Progress(done.addAndGet(keys), total)));
    }
    return total;
  }

  /**
   * Splits the range over the stores, and returns the batches in the order in which they are sent.
   */
  private List<ImportBatches.Batch> spread(ImportBatches batches) throws InterruptedException {
    RegionSpread spread = new RegionSpread(client.placement());
    long bytes = batches.bytes() / ((long) REGIONS_PER_STORE * spread.stores()) + 1;
    List<List<ImportBatches.Batch>> regions =
        batches.groups(Math.max(MIN_REGION_BYTES, Math.min(MAX_REGION_BYTES, bytes)));
    spread.splitAt(
        regions.stream().skip(1).map(region -> region.get(0).firstKey()).toList());
    return interleave(regions);
  }

  private void requireNoOtherValues(ImportBatches batches, ImportSender cluster, int parallel)
      throws InterruptedException {
    AtomicLong count = new AtomicLong();
    NavigableSet<Bytes> first = new TreeSet<>();
    Consumer<Set<Bytes>> collect = different -> {
      count.addAndGet(different.size());
      synchronized (first) {
        first.addAll(different);
        while (first.size() > NAMED_KEYS) {
          first.pollLast();
        }
      }
    };
    forEach(
        batches.all(),
        parallel,
        batch -> collect.accept(cluster.compare(batches.read(batch)).different().keySet()),
        batch -> {});
    if (expiringKeys > 0) {
      expiring.findDifferent(collect);
    }
    if (count.get() > 0) {
      throw new IllegalArgumentException(
          (count.get() == 1 ? "a key exists" : count + " keys exist") + " with another value: "
              + first.stream().map(Bytes::toString).collect(Collectors.joining(", "))
              + (count.get() > NAMED_KEYS ? ", …" : "")
              + "; nothing was imported. Choose to skip or replace them (--existing, or onExisting in Java)");
    }
  }

  /**
   * Returns whether {@link #run} has written a key, or has sent a write whose outcome is unknown.
   * Not final after an interrupt.
   */
  public boolean mayHaveWritten() {
    return expiring.mayHaveWritten() || (sender != null && sender.mayHaveWritten());
  }

  /**
   * Returns the size of the batches that are in the cluster.
   *
   * @hidden
   */
  public long sentBytes() {
    return sentBytes;
  }

  /** Returns the number of keys that have kept another value because of {@link Existing#SKIP}. */
  public long skipped() {
    return sender == null ? 0 : sender.skipped() + expiring.skipped();
  }

  /** Returns the batches so that consecutive ones go to different regions. */
  private static List<ImportBatches.Batch> interleave(List<List<ImportBatches.Batch>> regions) {
    int longest = regions.stream().mapToInt(List::size).max().orElse(0);
    return IntStream.range(0, longest)
        .boxed()
        .flatMap(round -> regions.stream()
            .filter(region -> round < region.size())
            .map(region -> region.get(round)))
        .toList();
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    started = true;
    entries.close();
    batchFile.close();
  }

  /**
   * Runs a job for each batch until one fails. Unless this thread is interrupted, no job is in
   * progress on return.
   */
  private static void forEach(
      List<ImportBatches.Batch> all,
      int parallel,
      Consumer<ImportBatches.Batch> job,
      Consumer<ImportBatches.Batch> done)
      throws InterruptedException {
    List<Callable<ImportBatches.Batch>> jobs = all.stream()
        .map(batch -> Executors.callable(() -> job.accept(batch), batch))
        .toList();
    try (var running = new ParallelJobs<>("quorate-import", parallel, jobs)) {
      try {
        running.await(done, () -> {});
      } catch (ExecutionException e) {
        running.finishRunning();
        throw e.getCause() instanceof RuntimeException failure
            ? failure
            : new CompletionException(e.getCause());
      }
    }
  }
}
