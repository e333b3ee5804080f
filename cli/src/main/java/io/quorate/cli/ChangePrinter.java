package io.quorate.cli;

import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchEvent;
import io.quorate.datamove.sink.ChangeJson;
import io.quorate.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Prints changes to standard output, and then stores the checkpoint in a file if one was given. After a crash between the
 * two, the last batch is printed again.
 */
final class ChangePrinter implements ChangeSink {
  private final ClientOptions cluster;
  private final Output output;
  private final Optional<Checkpoint> start;
  private final @Nullable Path file;
  private final ChangeJson json;

  ChangePrinter(
      ClientOptions cluster, Output output, Optional<Checkpoint> start, @Nullable Path file) {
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
  public void store(ChangeBatch batch) {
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
    Checkpoint checkpoint = batch.checkpoint();
    output.print(
        ChangeJson.checkpoint(checkpoint), out -> out.println("CHECKPOINT\t" + checkpoint));
    if (file != null) {
      store(checkpoint, file);
    }
  }

  /** Does not throw {@link IOException}: a retry would print the batch again. */
  private static void store(Checkpoint checkpoint, Path file) {
    try {
      DurableFile.replace(file, (checkpoint + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {}
}
