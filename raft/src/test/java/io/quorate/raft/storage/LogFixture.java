package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Creates entries and databases for the tests of this package. */
final class LogFixture {
  static final PeerIds PEERS = new PeerIds(0x1f);

  private LogFixture() {}

  static RaftDatabase open(Path directory) {
    return RaftDatabase.open(directory, List.of(), RaftDatabaseConfig.defaults());
  }

  /** Opens a database without syncs, for tests with many databases that need no durability. */
  static RaftDatabase openUnsynced(Path directory) {
    return RaftDatabase.open(
        directory, List.of(), RaftDatabaseConfig.defaults().withSyncLog(false));
  }

  /** Opens a database whose segments, if it has them, are as small as possible. Without syncs. */
  static RaftDatabase openWithSmallSegments(Path directory) {
    return RaftDatabase.open(directory, List.of(), smallSegments());
  }

  static RaftDatabaseConfig smallSegments() {
    RaftDatabaseConfig plain = RaftDatabaseConfig.defaults();
    return new RaftDatabaseConfig(
        plain.blockCacheBytes(),
        plain.writeBufferBytes(),
        plain.logWriteBufferBytes(),
        1 << 20,
        plain.backgroundJobs(),
        plain.commitBatchBytes(),
        plain.commitQueueBytes(),
        /* syncLog= */ false);
  }

  static LogEntry data(long index, long term, byte[] bytes) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, term));
    entry.setData(ByteBuffer.wrap(bytes));
    return entry;
  }

  static LogEntry data(long index, long term) {
    return data(
        index, term, ("entry " + index + " of term " + term).getBytes(StandardCharsets.UTF_8));
  }

  static LogEntry configuration(long index, long term, int voters, boolean joint) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, term));
    entry.setPeers(peers(1, voters));
    if (joint) {
      entry.setOldPeers(peers(2, voters));
      entry.setOldLearners(peers(20, 1));
      entry.setLearners(List.of());
    }
    return entry;
  }

  static LogEntry random(Random random, long index, long term) {
    if (random.nextInt(8) == 0) {
      return configuration(index, term, 1 + random.nextInt(5), random.nextBoolean());
    }
    if (random.nextInt(8) == 0) {
      LogEntry noop = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
      noop.setId(new LogId(index, term));
      return noop;
    }
    byte[] bytes = new byte[random.nextInt(20) == 0 ? 30_000 : random.nextInt(100)];
    random.nextBytes(bytes);
    return data(index, term, bytes);
  }

  static SharedLogStorage log(RaftDatabase database, long group) {
    SharedLogStorage storage = new SharedLogStorage(database, new GroupId(group), PEERS);
    storage.load(null);
    return storage;
  }

  /** Returns the files of a directory whose names end with the suffix, in order. */
  static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  /** Copies the files of an open database that has no writers, as a killed process leaves them. */
  static void copy(RaftDatabase database, Path to) throws Exception {
    SegmentStore segments = database.segments();
    while (segments != null && segments.log().isFull()) {
      Thread.onSpinWait();
    }
    database.db().pauseBackgroundWork();
    try {
      copy(database.directory(), to);
    } finally {
      database.db().continueBackgroundWork();
    }
  }

  /**
   * Copies the files of an open database, which must not be written meanwhile. A killed process
   * leaves the same files.
   */
  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    // The segments first: the cleaner removes them after it has moved their entries to the
    // database.
    while (Files.exists(from.resolve("raft-log")) && !copySegments(from, to)) {
      Thread.onSpinWait();
    }
    copyFiles(from, to);
  }

  private static boolean copySegments(Path from, Path to) throws IOException {
    Path target = to.resolve("raft-log");
    if (Files.exists(target)) {
      try (Stream<Path> files = Files.list(target)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
    }
    Files.createDirectories(target);
    try {
      copyFiles(from.resolve("raft-log"), target);
      return true;
    } catch (NoSuchFileException released) {
      return false;
    }
  }

  private static void copyFiles(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        if (Files.isRegularFile(file) && !file.getFileName().toString().equals("LOCK")) {
          Files.copy(file, to.resolve(file.getFileName()));
        }
      }
    }
  }

  private static List<PeerId> peers(long firstStore, int count) {
    List<PeerId> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(PEERS.toPeer(new ReplicaId(firstStore + i, 100 + i)));
    }
    return peers;
  }
}
