package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CheckedJson;
import io.quorate.namespace.InboundCopies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The sequence of the clusters that have written an archive. Each has a timeline, with a record in
 * {@code timeline-N.json}. Thread-safe. Blocks on I/O.
 *
 * <p>Not every storage has conditional writes. So a cluster first writes a claim for the number,
 * and writes the record only if it then finds no other claim. Of two rivals, at least one finds the
 * other's claim, however late either is.
 */
record TimelineHistory(FileStorage storage) {
  private static final Pattern RECORD = Pattern.compile("timeline-(\\d{1,9})\\.json");
  private static final Pattern CLAIM = Pattern.compile("timeline-(\\d{1,9})-(\\w+)\\.claim");

  private static String name(int number) {
    return "timeline-" + number + ".json";
  }

  /** Returns the numbers of all timelines that have a record or files, and always the first. */
  NavigableSet<Integer> numbers() {
    NavigableSet<Integer> numbers = new TreeSet<>(Set.of(TimelineStorage.FIRST));
    for (FileStorage.Entry entry : storage.list()) {
      TimelineStorage.timelineOf(entry.name()).ifPresent(numbers::add);
      Matcher record = RECORD.matcher(entry.name());
      if (record.matches()) {
        numbers.add(Integer.parseInt(record.group(1)));
      }
    }
    return numbers;
  }

  /** Returns a record. Only the first timeline may have none. */
  Optional<TimelineRecord> find(int number) {
    try {
      return Optional.of(CheckedJson.read(storage, name(number), TimelineRecord.class));
    } catch (StorageException.Missing e) {
      if (number == TimelineStorage.FIRST) {
        return Optional.empty();
      }
      throw unreadable(number, e);
    } catch (IOException e) {
      throw unreadable(number, e);
    }
  }

  private BackupException unreadable(int number, Exception cause) {
    return new BackupException(
        storage + "/" + name(number) + " is missing or corrupt: " + cause.getMessage()
            + "; take it from another copy. Without it, 'restore --timeline N' reads each timeline, and 'archive --take-over-timeline "
            + numbers().last() + "' begins a new one",
        cause);
  }

  /**
   * Returns the timeline that a cluster writes, and begins one if it succeeds another cluster.
   *
   * @param takeOver the newest timeline, if the operator ends it for any cluster; otherwise 0
   * @throws BackupException if the cluster must not continue the archive
   */
  int enter(ArchivedCluster cluster, int takeOver) {
    if (InboundCopies.isClosed(cluster.copy())) {
      throw new BackupException(InboundCopies.describe(cluster.copy())
          + " has not finished here: start the archive afterwards");
    }
    int newest = numbers().last();
    if (takeOver == newest && !isWrittenBy(newest, cluster)) {
      return takeOver(cluster);
    }
    Optional<TimelineRecord> owner = owner(newest);
    if (owner.isEmpty()) {
      // Without a base backup, nothing says whose changes an earlier release has left here.
      boolean isEmpty = TimelineStorage.of(storage, newest).list().isEmpty();
      return begin(cluster.timeline(isEmpty ? newest : newest + 1, 0));
    }
    if (owner.get().keyspace().equals(cluster.keyspace())) {
      return owner.get().cluster() == 0 ? begin(cluster.timeline(newest, 0)) : newest;
    }
    if (cluster.isRecoveryOf(owner.get()) || hasReplaced(cluster, owner.get())) {
      return begin(cluster.timeline(newest + 1, fork(cluster)));
    }
    throw refusal(newest);
  }

  /**
   * Continues the archive of a tenant after a failover, and returns false if it was not restored
   * from this one.
   */
  boolean takeOverIfRestoredFrom(ArchivedCluster cluster) {
    return isWrittenBy(numbers().last(), cluster) || (fork(cluster) > 0 && takeOver(cluster) > 0);
  }

  private int takeOver(ArchivedCluster cluster) {
    int claimed =
        claims().mapToInt(claim -> Integer.parseInt(claim.group(1))).max().orElse(0);
    return begin(cluster.timeline(Math.max(numbers().last(), claimed) + 1, fork(cluster)));
  }

  /**
   * Returns whether a restore has put a namespace in the place of the archived one. A clone has
   * another name.
   */
  private boolean hasReplaced(ArchivedCluster cluster, TimelineRecord owner) {
    return owner.cluster() == cluster.cluster()
        && owner.namespace() != cluster.namespace()
        && fork(cluster) > 0
        && new ArchiveStore(TimelineStorage.of(storage, owner.number()))
            .newestIndex()
            .filter(index -> index.namespace().equals(cluster.name()))
            .isPresent();
  }

  /**
   * Returns the last archived revision that belongs to the history of a cluster; 0 if none does.
   */
  private long fork(ArchivedCluster cluster) {
    try {
      long shared = ArchiveView.of(storage).lastArchived();
      int newest = numbers().last();
      for (int number : numbers().descendingSet()) {
        Optional<TimelineRecord> owner = owner(number);
        if (owner.isEmpty()) {
          break;
        }
        if (number == newest && cluster.isRecoveryOf(owner.get())) {
          return Math.min(shared, cluster.epoch().getFirstRevision() - 1);
        }
        if (owner.get().cluster() == cluster.cluster()
            && owner.get().namespace() == cluster.namespace()) {
          // It returns after another cluster, and has a history of its own since its restore.
          break;
        }
        OptionalLong restored = cluster.restoredFrom(owner.get());
        if (restored.isPresent()) {
          return Math.min(shared, restored.getAsLong());
        }
        shared = Math.min(shared, owner.get().predecessorsEnd());
      }
      return 0;
    } catch (BackupException corrupt) {
      // A take-over is the way out of corrupt timelines.
      return 0;
    }
  }

  private boolean isWrittenBy(int number, ArchivedCluster cluster) {
    try {
      return owner(number)
          .filter(own -> own.keyspace().equals(cluster.keyspace()))
          .isPresent();
    } catch (BackupException unreadable) {
      return false;
    }
  }

  private Optional<TimelineRecord> owner(int number) {
    return find(number)
        .or(() -> new ArchiveStore(TimelineStorage.of(storage, number))
            .bases().stream()
                .max(Comparator.comparingLong(ArchiveStore.Base::number))
                .map(base -> TimelineRecord.ofEarlierRelease(base.manifest().clusterId())));
  }

  private int begin(TimelineRecord record) {
    String claim = "timeline-" + record.number() + "-" + record.keyspace() + ".claim";
    storage.put(claim, record.keyspace().getBytes(StandardCharsets.UTF_8));
    if (claims().anyMatch(other -> isRival(other, record.number(), record.keyspace()))) {
      storage.delete(claim);
      throw refusal(numbers().last());
    }
    storage.put(name(record.number()), CheckedJson.encode(record));
    storage.sync();
    return record.number();
  }

  private Stream<Matcher> claims() {
    return storage.list().stream()
        .map(entry -> CLAIM.matcher(entry.name()))
        .filter(Matcher::matches);
  }

  private static boolean isRival(Matcher claim, int number, String keyspace) {
    return Integer.parseInt(claim.group(1)) == number && !claim.group(2).equals(keyspace);
  }

  private BackupException refusal(int newest) {
    return new BackupException(
        storage
            + " is the archive of another cluster or namespace, which writes timeline " + newest
            + ". After a failover to this cluster, add --take-over-timeline " + newest
            + " to end the archive of the other one. If a restored cluster has replaced this one, keep this one stopped. Otherwise use an empty directory");
  }

  /** Takes the lock of a timeline. Its check also fails when a later timeline has begun. */
  FileStorage.WriterLock lock(int number, String name) {
    FileStorage.WriterLock lock = TimelineStorage.of(storage, number).lock(name);
    return new FileStorage.WriterLock() {
      @Override
      public void check() {
        lock.check();
        int newest = numbers().last();
        if (newest > number) {
          throw new LockLostException(
              "timeline " + newest + " of the archive " + storage
                  + " has succeeded that of this process, which stops. If a restored cluster has replaced this one, keep this one stopped. Otherwise start the archive again");
        }
      }

      @Override
      public void close() {
        lock.close();
      }
    };
  }

  /** Deletes the files of all timelines before one. Their records stay. */
  void deleteBefore(int number) {
    numbers().headSet(number).forEach(old -> TimelineStorage.of(storage, old).deleteAll());
  }
}
