package io.quorate.cli.datamove;

import io.quorate.client.changes.Checkpoint;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.sink.FeedPlan;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * The file of {@code --checkpoint-file}. It contains only the checkpoint, as {@code --from} accepts
 * it. Two files beside it say which cluster and keys it belongs to, and identify its GC barrier.
 * Blocks on disk I/O.
 */
record CheckpointFile(Path path) {
  private Path sibling(String suffix) {
    return path.toAbsolutePath().resolveSibling(path.getFileName() + suffix);
  }

  /** Returns what distinguishes this file from all others. */
  String id() {
    Path file = sibling(".id");
    return FeedNames.storedId(
        new DirectoryStorage(file.resolveSibling(".")), String.valueOf(file.getFileName()));
  }

  /**
   * Returns the stored checkpoint; empty if there is none.
   *
   * @throws io.quorate.client.changes.ChangeSinkException if it belongs to another source
   */
  Optional<Checkpoint> read(FeedPlan source) throws IOException {
    if (!FileStatus.exists(path)) {
      return Optional.empty();
    }
    Path plan = sibling(".source");
    // Older versions did not write it.
    if (FileStatus.exists(plan)) {
      FeedPlan.parse(Files.readString(plan), plan.toString())
          .requireSameSource(
              source, "the consumer of " + path, "move the file aside to begin with a new copy");
    }
    return Optional.of(Checkpoint.parse(Files.readString(path).strip()));
  }

  /** Assigns the file to a source, with the checkpoint at which the feed starts. */
  void bind(FeedPlan source, Optional<Checkpoint> start) throws IOException {
    Path plan = sibling(".source");
    byte[] text = source.encode().getBytes(StandardCharsets.UTF_8);
    if (FileStatus.exists(plan) && Arrays.equals(Files.readAllBytes(plan), text)) {
      return;
    }
    // First, so that a crash does not leave the checkpoint of another source under this plan.
    if (start.isPresent()) {
      write(start.get());
    }
    DurableFile.replace(plan, text);
  }

  void write(Checkpoint checkpoint) throws IOException {
    DurableFile.replace(path, (checkpoint + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
