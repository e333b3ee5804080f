package io.quorate.datamove.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

class FileSinkTest {
  private static final ChangeJson JSON = new ChangeJson(BytesWriter.TEXT);

  /** Small enough for several files. */
  private static final long FILE_BYTES = 260;

  private static final List<ChangeBatch> BATCHES = List.of(
      new ChangeBatch(List.of(kv(1)), List.of(), Checkpoint.parse("3/YQ")),
      new ChangeBatch(List.of(kv(3)), List.of(), Checkpoint.after(3)),
      new ChangeBatch(List.of(), List.of(put(4), delete(5)), Checkpoint.after(5)),
      new ChangeBatch(List.of(), List.of(), Checkpoint.after(6)),
      new ChangeBatch(List.of(), List.of(put(7)), Checkpoint.after(8)),
      new ChangeBatch(List.of(), List.of(put(9)), Checkpoint.after(9)));

  @TempDir(factory = InMemory.class)
  Path directory;

  /** Thousands of files are synced: on a disk this takes long. */
  static final class InMemory implements TempDirFactory {
    private static final Path MEMORY = Path.of("/dev/shm");

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.isWritable(MEMORY)
          ? Files.createTempDirectory(MEMORY, "files")
          : Files.createTempDirectory("files");
    }
  }

  private static KeyValue kv(long revision) {
    // The value looks like a checkpoint line.
    return new KeyValue(
        Bytes.utf8("k"), Bytes.utf8("\n{\"type\":\"checkpoint\","), revision, revision, 1, 0);
  }

  private static WatchEvent put(long revision) {
    return new WatchEvent(WatchEvent.Type.PUT, kv(revision), Optional.empty());
  }

  private static WatchEvent delete(long revision) {
    KeyValue key = new KeyValue(Bytes.utf8("k"), Bytes.EMPTY, 0, revision, 0, 0);
    return new WatchEvent(WatchEvent.Type.DELETE, key, Optional.empty());
  }

  private static FileSink sink(Path directory) {
    return new FileSink(directory, 1, FILE_BYTES, JSON);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private static byte[] content(Path directory) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Path file : files(directory)) {
      all.write(Files.readAllBytes(file));
    }
    return all.toByteArray();
  }

  /**
   * A process can be killed with any part of a batch written, and a power failure can leave zeros
   * at the end.
   */
  @Test
  void anInterruptedWriteIsRepeatedWhereverItEnded() throws Exception {
    Path whole = Files.createDirectory(directory.resolve("whole"));
    List<Integer> ends = new ArrayList<>();
    try (FileSink sink = sink(whole)) {
      assertThat(sink.resume()).isEmpty();
      for (ChangeBatch batch : BATCHES) {
        sink.store(batch);
        ends.add(content(whole).length);
      }
    }
    byte[] expected = content(whole);
    List<Path> files = files(whole);
    assertThat(files).hasSizeGreaterThan(2);
    Path cut = Files.createDirectory(directory.resolve("cut"));
    for (int last = 0; last < files.size(); last++) {
      byte[] bytes = Files.readAllBytes(files.get(last));
      // A file after the first one appears with its first line.
      int least = last == 0 ? 0 : new String(bytes, StandardCharsets.UTF_8).indexOf('\n') + 1;
      for (int length = least; length <= bytes.length; length++) {
        byte[] written = Arrays.copyOf(bytes, length);
        Files.write(cut.resolve(files.get(last).getFileName()), written);
        continueIn(cut, expected, ends);
        Files.write(cut.resolve(files.get(last).getFileName()), Arrays.copyOf(written, length + 9));
        continueIn(cut, expected, ends);
      }
      Files.write(cut.resolve(files.get(last).getFileName()), bytes);
    }
  }

  /**
   * Starts a sink, stores the batch after its checkpoint, and removes the files that this created.
   */
  private static void continueIn(Path cut, byte[] expected, List<Integer> ends) throws Exception {
    List<Path> before = files(cut);
    try (FileSink sink = sink(cut)) {
      Optional<Checkpoint> found = sink.resume();
      int next = found
          .map(checkpoint ->
              BATCHES.stream().map(ChangeBatch::checkpoint).toList().indexOf(checkpoint) + 1)
          .orElse(0);
      if (next < BATCHES.size()) {
        sink.store(BATCHES.get(next));
      }
      int end = ends.get(Math.min(next, BATCHES.size() - 1));
      assertThat(content(cut)).isEqualTo(Arrays.copyOf(expected, end));
    }
    for (Path file : files(cut)) {
      if (!before.contains(file)) {
        Files.delete(file);
      }
    }
  }

  @Test
  void aDirectoryBelongsToOneProcessAndOneRange() throws Exception {
    FeedPlan plan = new FeedPlan(
        7,
        KeyRange.ALL,
        List.of(
            KeyRange.of(Bytes.EMPTY, Bytes.utf8("m")), KeyRange.of(Bytes.utf8("m"), Bytes.EMPTY)));
    try (FileTarget target = new FileTarget(directory, FILE_BYTES, JSON)) {
      assertThat(target.plan(plan)).isEqualTo(plan);
      assertThatThrownBy(() -> new FileTarget(directory, FILE_BYTES, JSON))
          .isInstanceOf(ChangeSinkException.class)
          .hasMessageContaining("in use by another process")
          .hasMessageContaining("--to-files");
    }
    try (FileTarget target = new FileTarget(directory, FILE_BYTES, JSON)) {
      assertThat(target.plan(new FeedPlan(7, KeyRange.ALL, List.of(KeyRange.ALL))))
          .as("a later start uses the stored parts")
          .isEqualTo(plan);
      KeyRange other = KeyRange.prefix(Bytes.utf8("a"));
      assertThatThrownBy(() -> target.plan(new FeedPlan(7, other, List.of(other))))
          .hasMessageContaining("not [a, b): choose an empty directory");
      assertThatThrownBy(() -> target.plan(new FeedPlan(8, KeyRange.ALL, plan.parts())))
          .hasMessageContaining("another cluster, 7");
    }
  }
}
