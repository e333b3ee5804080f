package io.quorate.datamove.archive;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.proto.NamespaceInfo;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The archive of all namespaces: an ordinary archive for each in a folder of its own, and their list. Not thread-safe. Blocks on I/O.
 *
 * @hidden
 */
@Internal
public final class NamespaceArchives {
  private static final String LIST = "_archives.json";
  private static final String LOCK = "_archives.lock";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Archives that ran until the same stop end closer to each other. */
  private static final Duration LAG_MAX = Duration.ofMinutes(5);

  private final FileStorage storage;
  private Catalog stored = new Catalog(0, List.of(), List.of());

  /**
   * An entry of the list. The names of its components are a stored format.
   *
   * @param namespace its latest settings
   */
  public record Archived(String folder, Listed namespace, long createdRevision, boolean dropped) {}

  /**
   * The content of the list. The names of its components are a stored format.
   *
   * @param waiting names of the namespaces that have no archive yet
   */
  record Catalog(long clusterId, List<Archived> archives, List<String> waiting) {
    Catalog {
      waiting = Objects.requireNonNullElse(waiting, List.of());
    }

    Catalog with(EachNamespace.Listing existing) {
      Map<String, Archived> next = new LinkedHashMap<>();
      archives.forEach(old -> next.put(
          old.folder(), new Archived(old.folder(), old.namespace(), old.createdRevision(), true)));
      for (NamespaceInfo info : existing.covered()) {
        String folder = EachNamespace.label(info);
        next.put(folder, new Archived(folder, Listed.of(info), info.getCreatedRevision(), false));
      }
      return new Catalog(clusterId, List.copyOf(next.values()), existing.waiting());
    }
  }

  public NamespaceArchives(FileStorage storage) {
    this.storage = storage;
  }

  public static boolean isArchiveOfAll(FileStorage place) {
    return place.list().stream().anyMatch(entry -> entry.name().equals(LIST));
  }

  /** Keeps the list up to date while the archives run. */
  public void run(QuorateClient operator, EachNamespace archives, Consumer<String> lines)
      throws InterruptedException {
    if (!isArchiveOfAll(storage)
        && !storage.list().stream().allMatch(entry -> entry.name().startsWith("_archives"))) {
      throw new BackupException(
          storage + " is no archive of all namespaces: use an empty directory");
    }
    long cluster = operator.placement().keyspaceId().join();
    try (WriterLock lock = storage.lock(LOCK)) {
      stored = isArchiveOfAll(storage) ? read() : new Catalog(cluster, List.of(), List.of());
      if (stored.clusterId() != cluster) {
        throw new BackupException(
            storage + " is the archive of another cluster: use an empty directory");
      }
      archives.run(existing -> store(stored.with(existing), lock, lines));
    }
  }

  private void store(Catalog next, WriterLock lock, Consumer<String> lines) {
    try {
      if (!next.equals(stored)) {
        lock.check();
        storage.put(LIST, JSON.writeValueAsBytes(next));
        storage.sync();
        stored = next;
      }
    } catch (LockLostException e) {
      throw e;
    } catch (StorageException | JsonProcessingException e) {
      lines.accept("writing the list of namespaces failed, retrying: " + e.getMessage());
    }
  }

  private Catalog read() {
    try (InputStream in = storage.read(LIST)) {
      Catalog catalog = JSON.readValue(in, Catalog.class);
      if (catalog == null || catalog.archives() == null || catalog.archives().isEmpty()) {
        throw new IOException("it names no namespace");
      }
      return catalog;
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + LIST + " in " + storage + ": " + e.getMessage(), e);
    }
  }

  /** Returns the revision at a time, see {@link ArchiveSource#revisionAt}. */
  public long revisionAt(Instant time) {
    return ArchiveSource.revisionAt(storage.folder(read().archives().get(0).folder()), time);
  }

  /**
   * Returns the last revision that the archives of all existing namespaces have reached.
   *
   * @throws BackupException if one archive ends long before another, whose later changes a restore would lose
   */
  public long lastRevision() {
    NavigableMap<Long, String> folders = new TreeMap<>();
    read().archives().stream()
        .filter(one -> !one.dropped())
        .forEach(one -> folders.put(completeEnd(one), one.folder()));
    String behind = folders.firstEntry().getValue();
    String ahead = folders.lastEntry().getValue();
    if (lastTime(behind).plus(LAG_MAX).isBefore(lastTime(ahead))) {
      throw new BackupException(
          "the archive " + behind + " ends long before " + ahead + ": set --to-revision "
              + folders.firstKey()
              + " to accept the loss of later changes in all namespaces, or restore each folder by itself");
    }
    return folders.firstKey();
  }

  /** An archive without a time counts as far behind. */
  private Instant lastTime(String folder) {
    return ArchiveSource.lastTime(storage.folder(folder)).orElse(Instant.EPOCH);
  }

  private long completeEnd(Archived one) {
    Timeline timeline = timeline(one);
    if (end(timeline) == 0 || timeline.hasLooseEnd()) {
      throw new BackupException("the archive " + one.folder()
          + " lacks a file or a base backup: complete it, or choose an earlier --to-revision");
    }
    return end(timeline);
  }

  /**
   * Returns the archives of the namespaces that existed at a revision, by name. That of {@code default} is the first.
   *
   * @param leftOut receives a line for each other archive
   * @throws BackupException if one of them does not contain the revision
   */
  public Map<String, Archived> at(long revision, Consumer<String> leftOut) {
    Map<String, Archived> selected = new LinkedHashMap<>();
    Catalog catalog = read();
    catalog
        .waiting()
        .forEach(name -> leftOut.accept(
            "left out " + name + ": it was still empty or being filled, and has no archive"));
    for (Archived one : catalog.archives()) {
      Timeline timeline = timeline(one);
      if (timeline.baseFor(revision).isPresent()) {
        selected.put(one.namespace().name(), one);
      } else if (revision <= one.createdRevision()
          || selected.containsKey(one.namespace().name())) {
        leftOut.accept("left out " + one.folder() + ": it was created later");
      } else if (one.dropped() && revision > end(timeline)) {
        leftOut.accept(
            "left out " + one.folder() + ": it was dropped, and its archive ends earlier");
      } else {
        throw new BackupException("the archive " + one.folder() + " cannot restore revision "
            + revision + "; it has [" + ArchiveSource.text(timeline.restorable())
            + "]: choose another revision, or restore each folder by itself");
      }
    }
    return selected;
  }

  private Timeline timeline(Archived one) {
    return new ArchiveStore(storage.folder(one.folder())).timeline();
  }

  private static long end(Timeline timeline) {
    return timeline.restorable().stream().mapToLong(Timeline.Span::to).max().orElse(0);
  }
}
