package io.quorate.cli.datamove;

import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.StandardOutput;
import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchEvent;
import io.quorate.datamove.sink.ChangeJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Prints changes to standard output, and stores the checkpoint in a file, if one was given, when
 * the output has taken them. After a crash between the two, the last batch is printed again.
 */
final class ChangePrinter implements ChangeSink {
  private static final long POLL_MILLIS = 2;
  private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

  private final ClientOptions cluster;
  private final Output output;
  private final Optional<Checkpoint> start;
  private final Optional<CheckpointFile> file;
  private final ChangeJson json;

  ChangePrinter(
      ClientOptions cluster,
      Output output,
      Optional<Checkpoint> start,
      Optional<CheckpointFile> file) {
    this.cluster = cluster;
    this.output = output;
    this.start = start;
    this.file = file;
    this.json = new ChangeJson(cluster::put);
  }

  @Override
  public Optional<Checkpoint> resume() {
    return start;
  }

  @Override
  public void store(ChangeBatch batch) throws InterruptedException {
    for (KeyValue kv : batch.copied()) {
      output.print(
          json.copied(kv),
          out -> out.println("COPY\t" + kv.modRevision() + '\t' + cluster.text(kv.key()) + '\t'
              + cluster.text(kv.value())));
    }
    for (WatchEvent event : batch.changes()) {
      output.print(
          json.changed(event),
          out -> out.println(event.type() + "\t" + event.revision() + '\t'
              + cluster.text(event.key())
              + (event.type() == WatchEvent.Type.PUT
                  ? '\t' + cluster.text(event.kv().value())
                  : "")));
    }
    print(batch.checkpoint());
    if (file.isPresent()) {
      try {
        awaitOutput(batch.checkpoint());
        file.get().write(batch.checkpoint());
      } catch (IOException e) {
        // Unchecked, since a retry would print the batch again.
        throw new UncheckedIOException("cannot store the checkpoint: " + e.getMessage(), e);
      }
    }
  }

  private void print(Checkpoint checkpoint) {
    output.print(
        ChangeJson.checkpoint(checkpoint), out -> out.println("CHECKPOINT\t" + checkpoint));
  }

  /**
   * What a pipe still contains is lost if its reader ends. Only a write notices that, so the
   * checkpoint is repeated.
   */
  private void awaitOutput(Checkpoint checkpoint) throws IOException, InterruptedException {
    long printedNanos = System.nanoTime();
    while (output.writer() instanceof StandardOutput out && !out.settle()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      if (System.nanoTime() - printedNanos >= PROBE_NANOS) {
        print(checkpoint);
        printedNanos = System.nanoTime();
      }
    }
  }

  @Override
  public void close() {}
}
