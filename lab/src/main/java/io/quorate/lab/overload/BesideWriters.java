package io.quorate.lab.overload;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Measures requests over two regions, one at a time, while eight writers put keys of their range.
 * Used once. Blocks.
 */
final class BesideWriters {
  private static final int WRITERS = 8;
  private static final KeyRange BOTH_REGIONS = KeyRange.of(Bytes.utf8("l/"), Bytes.utf8("n0"));

  private final QuorateClient writers;
  private final Duration time;

  /** @param time length of the warm-up, and of the measurement, for each request */
  BesideWriters(QuorateClient writers, Duration time) {
    this.writers = writers;
    this.time = time;
  }

  void measure(QuorateClient client) throws InterruptedException {
    LoadGenerator load = new LoadGenerator(WRITERS)
        .start(
            Schedule.UNPACED,
            number -> writers.put(
                Bytes.utf8((number % 2 == 0 ? "l/" : "n/") + number % WRITERS), RequestKind.VALUE));
    try {
      measure(
          "delete-beside-writers", () -> client.deleteRange(BOTH_REGIONS, DeleteOptions.DEFAULT));
      measure(
          "txn-beside-writers",
          () -> client
              .txn()
              .then(
                  TxnOp.put(Bytes.utf8("a/beside"), RequestKind.VALUE),
                  TxnOp.range(BOTH_REGIONS, RangeOptions.DEFAULT))
              .commit());
    } finally {
      load.stop();
    }
  }

  private void measure(String kind, Supplier<CompletableFuture<?>> request) {
    repeat(request);
    List<LightSamples.Sample> samples = repeat(request);
    Row.of(
            kind,
            samples.size() * 1e9 / time.toNanos(),
            LightSamples.Summary.of(samples),
            Double.NaN)
        .print();
  }

  private List<LightSamples.Sample> repeat(Supplier<CompletableFuture<?>> request) {
    List<LightSamples.Sample> samples = new ArrayList<>();
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() - end < 0) {
      samples.add(LightSamples.Sample.of(System.nanoTime(), request.get()).join());
    }
    return samples;
  }
}
