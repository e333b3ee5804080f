package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.bulk.ImportBatches;
import io.quorate.client.bulk.ImportSender;
import io.quorate.client.bulk.SortedEntries;
import io.quorate.client.placement.RegionSpread;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.ImportRequest;
import io.quorate.proto.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Loads many keys into an empty range, several times faster than puts. Add the keys in any order, then call {@link #run}. They are
 * sorted in temporary files, which need up to twice their size. The range is split and spread over the stores, which ingest sorted
 * files.
 *
 * <p>An import is not atomic: each batch of up to 1 MiB has its own revision, and watchers receive its events. With
 * authentication it needs the role root. Not thread-safe. Blocks. Must be closed.
 */
@Api
public final class BulkImport implements AutoCloseable {
  private static final long MAX_RUN_BYTES = 128L << 20;
  private static final long MIN_REGION_BYTES = 64L << 20;
  private static final long MAX_REGION_BYTES = 512L << 20;
  private static final int REGIONS_PER_STORE = 2;

  private final QuorateClient client;
  private final Path directory;
  private final SortedEntries entries;
  private boolean started;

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
   * @param resume whether the range may contain keys of an interrupted import of the same data
   * @param parallel maximum number of batches in progress, at least 1. Fewer leave more to other clients
   */
  public record Options(boolean resume, int parallel) {
    public static final Options DEFAULT = new Options(false, 4);

    public Options {
      if (parallel < 1) {
        throw new IllegalArgumentException("parallel must be at least 1: " + parallel);
      }
    }
  }

  private BulkImport(QuorateClient client, Path directory) {
    this.client = client;
    this.directory = directory;
    this.entries = new SortedEntries(
        directory, Math.min(MAX_RUN_BYTES, Runtime.getRuntime().maxMemory() / 8));
  }

  /** Starts an import whose temporary files are in a new directory inside the given one. */
  public static BulkImport open(QuorateClient client, Path temporary) throws IOException {
    return new BulkImport(client, Files.createTempDirectory(temporary, "quorate-import"));
  }

  /**
   * Adds a key. Nothing is sent yet.
   *
   * @throws IllegalArgumentException if the key is empty, or too large for a put together with its value
   */
  public void add(Bytes key, Bytes value) throws IOException {
    requireNotStarted();
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key is empty");
    }
    if (key.length() + value.length() > Protocol.MAX_REQUEST_BYTES / 2
        && PutRequest.newBuilder()
                .setKey(key.toByteString())
                .setValue(value.toByteString())
                .build()
                .getSerializedSize()
            > Protocol.MAX_REQUEST_BYTES) {
      throw new IllegalArgumentException(
          "key and value exceed the request limit of " + Protocol.MAX_REQUEST_BYTES + " bytes");
    }
    entries.add(key, value);
  }

  private void requireNotStarted() {
    if (started) {
      throw new IllegalStateException("the import has already run");
    }
  }

  /**
   * Writes all keys to the cluster. After a {@link QuorateException} some of them may be there: import the same data again with
   * {@link Options#resume}.
   *
   * @param progress called on this thread after each batch
   * @return the number of keys
   * @throws IllegalArgumentException if a key was added twice, or the cluster has a key between the first and the last one;
   *     nothing is written then
   */
  public long run(Options options, Consumer<Progress> progress)
      throws IOException, InterruptedException {
    requireNotStarted();
    started = true;
    ImportBatches batches = ImportBatches.write(entries, directory.resolve("batches"));
    if (batches.all().isEmpty()) {
      return 0;
    }
    if (!options.resume()) {
      requireEmpty(batches.span());
    }
    RegionSpread spread = new RegionSpread(client.placement());
    long bytes = Files.size(batches.file()) / ((long) REGIONS_PER_STORE * spread.stores()) + 1;
    List<List<ImportBatches.Batch>> regions =
        batches.groups(Math.max(MIN_REGION_BYTES, Math.min(MAX_REGION_BYTES, bytes)));
    spread.splitAt(
        regions.stream().skip(1).map(region -> region.get(0).span().start()).toList());
    return send(batches, inTurn(regions), options, progress);
  }

  private void requireEmpty(KeyRange span) {
    List<KeyValue> found = client
        .blocking()
        .range(span, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount())
        .kvs();
    if (!found.isEmpty()) {
      throw new IllegalArgumentException(
          "the cluster has the key " + found.get(0).key() + " within the imported range " + span
              + ": delete the range, import each prefix separately, or resume an interrupted import");
    }
  }

  /** Returns the batches so that consecutive ones go to different regions. */
  private static List<ImportBatches.Batch> inTurn(List<List<ImportBatches.Batch>> regions) {
    int longest = regions.stream().mapToInt(List::size).max().orElse(0);
    return IntStream.range(0, longest)
        .boxed()
        .flatMap(turn ->
            regions.stream().filter(region -> turn < region.size()).map(region -> region.get(turn)))
        .toList();
  }

  private long send(
      ImportBatches batches,
      List<ImportBatches.Batch> order,
      Options options,
      Consumer<Progress> progress)
      throws IOException, InterruptedException {
    long total = order.stream().mapToLong(ImportBatches.Batch::keys).sum();
    ImportSender sender = new ImportSender(client, client.regions());
    ExecutorService threads =
        Executors.newFixedThreadPool(options.parallel(), DaemonThreads.numbered("quorate-import"));
    try {
      CompletionService<Integer> sent = new ExecutorCompletionService<>(threads);
      for (ImportBatches.Batch batch : order) {
        var unused = sent.submit(() -> {
          ImportRequest request = batches.read(batch);
          if (!options.resume() || !sender.isImported(batch.span(), request)) {
            sender.send(request);
          }
          return batch.keys();
        });
      }
      for (long done = 0; done < total; ) {
        done += sent.take().get();
        progress.accept(new Progress(done, total));
      }
      return total;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IOException("reading the sorted keys failed: " + e.getCause(), e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    started = true;
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(directory);
    }
  }
}
