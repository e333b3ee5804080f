package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.Checkpoint;
import io.quorate.file.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of one part of a feed as JSON lines into numbered files
 * {@code changes-PART-NUMBER.jsonl}. Each batch ends with its checkpoint, and is on disk when
 * {@link #store} returns. Each file but the first begins with the checkpoint of the previous one,
 * so the newest file is sufficient to continue. Not thread-safe.
 */
final class FileSink implements ChangeSink {
  private static final Pattern NAME = Pattern.compile("changes-(\\d+)-(\\d+)\\.jsonl");
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path directory;
  private final int part;
  private final long maxBytes;
  private final ChangeJson json;
  private @Nullable Current current;
  private Optional<Checkpoint> stored = Optional.empty();

  /** The newest file, and the size up to which it is known to be on disk. */
  private record Current(long number, FileChannel file, long size) {}

  /**
   * Creates the sink of one part.
   *
   * @param maxBytes size of a file; only a batch that is larger exceeds it
   */
  FileSink(Path directory, int part, long maxBytes, ChangeJson json) {
    this.directory = directory;
    this.part = part;
    this.maxBytes = maxBytes;
    this.json = json;
  }

  @Override
  public Optional<Checkpoint> resume() throws IOException {
    Current known = current;
    if (known == null) {
      long newest = newest();
      if (newest > 0) {
        known = open(newest);
      }
    }
    if (known != null) {
      // After a failed sync, the system may show data that never reaches the disk. So only the size
      // that was on disk before counts, and the rest is written again.
      known.file().truncate(known.size());
      known.file().force(true);
      current = known;
    }
    return stored;
  }

  private long newest() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> NAME.matcher(String.valueOf(file.getFileName())))
          .filter(name -> name.matches() && Integer.parseInt(name.group(1)) == part)
          .mapToLong(name -> Long.parseLong(name.group(2)))
          .max()
          .orElse(0);
    }
  }

  private Path path(long number) {
    return directory.resolve(String.format(Locale.ROOT, "changes-%d-%08d.jsonl", part, number));
  }

  /** Opens a file of an earlier process, and finds its last checkpoint. */
  private Current open(long number) throws IOException {
    CheckpointScan scan = new CheckpointScan();
    try (InputStream in = Files.newInputStream(path(number))) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        scan.add(buffer, read);
      }
    }
    stored = scan.last();
    return new Current(
        number, FileChannel.open(path(number), StandardOpenOption.WRITE), scan.end());
  }

  @Override
  public void store(ChangeBatch batch) throws IOException {
    byte[] lines = json.lines(batch);
    Current target = current;
    if (target == null || (target.size() > 0 && target.size() + lines.length > maxBytes)) {
      target = next(target);
      current = target;
    }
    ByteBuffer left = ByteBuffer.wrap(lines);
    long end = target.size();
    while (left.hasRemaining()) {
      end += target.file().write(left, end);
    }
    target.file().force(false);
    current = new Current(target.number(), target.file(), end);
    stored = Optional.of(batch.checkpoint());
  }

  private Current next(@Nullable Current last) throws IOException {
    long number = last == null ? 1 : last.number() + 1;
    byte[] start =
        stored.isPresent() ? ChangeJson.line(ChangeJson.checkpoint(stored.get())) : new byte[0];
    DurableFile.replace(path(number), start);
    FileChannel file = FileChannel.open(path(number), StandardOpenOption.WRITE);
    if (last != null) {
      last.file().close();
    }
    return new Current(number, file, start.length);
  }

  @Override
  public void close() throws IOException {
    if (current != null) {
      current.file().close();
    }
  }
}
