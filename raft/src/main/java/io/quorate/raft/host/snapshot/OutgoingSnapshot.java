package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.quorate.failure.ClosedException;
import io.quorate.file.Directories;
import io.quorate.file.OwnerOnly;
import io.quorate.proto.SnapshotFile;
import io.quorate.proto.SnapshotFiles;
import io.quorate.proto.SnapshotPosition;
import io.quorate.raft.GroupId;
import io.quorate.raft.Membership;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is offered to other replicas. The state is pinned when a replica needs it. It is
 * read in chunks by each download, or written to files by the first that needs them. Thread-safe.
 */
final class OutgoingSnapshot {
  private final GroupId group;
  private final long number;
  private final Membership members;
  private final SnapshotMeta meta;
  private final byte[] description;
  private final RangeSnapshots.Pinned pinned;
  private final Path directory;

  @GuardedBy("this")
  private @Nullable SnapshotFiles files;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private boolean released;

  /** Whether downloads may be reading the pinned state. */
  @GuardedBy("this")
  private boolean chunked;

  private volatile boolean failed;

  OutgoingSnapshot(
      GroupId group,
      long number,
      SnapshotMetadata metadata,
      PeerIds peers,
      RangeSnapshots.Pinned pinned,
      Path directory) {
    this.group = group;
    this.number = number;
    this.members = metadata.membership();
    this.meta = SnapshotMetas.toMeta(metadata, peers);
    this.description = pinned.description();
    this.pinned = pinned;
    this.directory = directory;
  }

  GroupId group() {
    return group;
  }

  long number() {
    return number;
  }

  long index() {
    return meta.getLastIncludedIndex();
  }

  SnapshotMeta meta() {
    return meta;
  }

  /**
   * Returns whether a replica can continue from this snapshot, as far as the state machine knows
   * now.
   */
  boolean suffices(RangeSnapshots ranges) {
    return ranges.suffices(description);
  }

  boolean hasMemberOn(long store) {
    return Stream.concat(members.voters().stream(), members.learners().stream())
        .anyMatch(member -> member.store() == store);
  }

  ByteString description() {
    return ByteString.copyFrom(description);
  }

  Path directory() {
    return directory;
  }

  /**
   * Returns a source of the chunks; empty if the snapshot has only files. It fails once the
   * snapshot is closed, which waits for a read but never for a receiver.
   *
   * @param after the last chunk that the receiver has, if any
   */
  synchronized Optional<ChunkedSnapshots.Source> chunks(SnapshotPosition after) {
    if (released || !(pinned instanceof ChunkedSnapshots.Chunked state)) {
      return Optional.empty();
    }
    chunked = true;
    ChunkedSnapshots.Source source = after.getChunks() == 0
        ? state.chunks()
        : state.chunksAfter(after.getCursor().toByteArray());
    return Optional.of(() -> next(source));
  }

  private synchronized Optional<byte[]> next(ChunkedSnapshots.Source source) {
    if (closed) {
      throw new ClosedException("the snapshot was closed");
    }
    try {
      return source.next();
    } catch (RuntimeException e) {
      failed = true;
      throw e;
    }
  }

  /** Returns the files. Writes them at the first call. Blocks on disk I/O. */
  synchronized SnapshotFiles files() throws Exception {
    if (files != null) {
      return files;
    }
    if (closed || failed) {
      throw new ClosedException("the snapshot was closed");
    }
    boolean whole = false;
    try {
      OwnerOnly.createDirectories(directory);
      pinned.write(directory);
      SnapshotFiles built = list();
      files = built;
      whole = true;
      return built;
    } finally {
      failed = !whole;
      if (!chunked) {
        release();
      }
    }
  }

  private SnapshotFiles list() throws IOException {
    SnapshotFiles.Builder all = SnapshotFiles.newBuilder();
    try (Stream<Path> found = Files.list(directory)) {
      for (Path file : found.sorted().toList()) {
        all.addFiles(SnapshotFile.newBuilder()
            .setName(file.getFileName().toString())
            .setBytes(Files.size(file))
            .setCrc(SnapshotReceiver.crc(file)));
      }
    }
    return all.build();
  }

  /** Returns whether reading the state has failed. Another snapshot must then replace this one. */
  boolean failed() {
    return failed;
  }

  @GuardedBy("this")
  private void release() {
    if (!released) {
      released = true;
      pinned.close();
    }
  }

  synchronized void close() {
    closed = true;
    release();
    Directories.delete(directory);
  }
}
