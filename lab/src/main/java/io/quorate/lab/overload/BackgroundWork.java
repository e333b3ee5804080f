package io.quorate.lab.overload;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.client.BulkImport;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the light client during an import, a deletion and an expiry of many keys in its region.
 * Blocks.
 */
record BackgroundWork(QuorateClient client, LightSamples light, double quietMillis) {
  private static final int IMPORTED_KEYS = 200_000;
  private static final int EXPIRING_KEYS = 50_000;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(6);
  private static final long MAX_DELETION_MINUTES = 5;

  void measure() throws IOException, InterruptedException {
    importKeys();
    deleteKeys();
    expireKeys();
  }

  private static Bytes importedKey(int number) {
    return Bytes.utf8("b/" + (IMPORTED_KEYS + number));
  }

  private void importKeys() throws IOException, InterruptedException {
    try (BulkImport load = BulkImport.open(client, Path.of(System.getProperty("java.io.tmpdir")))) {
      for (int i = 0; i < IMPORTED_KEYS; i++) {
        load.add(importedKey(i), RequestKind.VALUE);
      }
      long began = System.nanoTime();
      load.run(BulkImport.Options.DEFAULT, progress -> {});
      print("import", IMPORTED_KEYS, began);
    }
  }

  /**
   * The deletion returns before its tombstones are written. The event of its last key marks the
   * end.
   */
  private void deleteKeys() throws InterruptedException {
    CompletableFuture<WatchUpdate> written = new CompletableFuture<>();
    try (Watch last = client.watch(importedKey(IMPORTED_KEYS - 1), written::complete)) {
      last.started().join();
      long began = System.nanoTime();
      client
          .deleteRange(KeyRange.prefix(Bytes.utf8("b/")), DeleteOptions.DEFAULT)
          .join();
      LightSamples.Sample put = LightSamples.Sample.of(
              System.nanoTime(), client.put(importedKey(IMPORTED_KEYS / 2), RequestKind.VALUE))
          .join();
      written.orTimeout(MAX_DELETION_MINUTES, TimeUnit.MINUTES).join();
      print("deletion", IMPORTED_KEYS, began);
      Row.of("put-after-deletion", Double.NaN, LightSamples.Summary.of(List.of(put)), Double.NaN)
          .print();
    }
  }

  private void expireKeys() throws InterruptedException {
    long due = System.nanoTime() + TIME_TO_LIVE.toNanos();
    new LoadGenerator(Flood.CLOSED_LOOP)
        .prepare(
            EXPIRING_KEYS,
            i -> client.put(
                Bytes.utf8("c/" + i),
                Bytes.EMPTY,
                Duration.ofNanos(Math.max(1, due - System.nanoTime()))));
    TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    long began = System.nanoTime();
    // Counting all keys would be a load of its own.
    for (int i = 0; i < EXPIRING_KEYS; i += EXPIRING_KEYS / 50) {
      while (client.get(Bytes.utf8("c/" + i)).join().isPresent()) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
    print("expiry", EXPIRING_KEYS, began);
  }

  private void print(String work, int keys, long began) throws InterruptedException {
    long ended = System.nanoTime();
    Row.of(work, keys * 1e9 / (ended - began), light.between(began, ended), quietMillis)
        .print();
  }
}
