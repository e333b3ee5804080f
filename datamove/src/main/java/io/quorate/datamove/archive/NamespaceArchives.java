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
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The archive of all namespaces: an ordinary archive for each in a folder of its own, and their
 * list. Not thread-safe. Blocks on I/O.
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
   * Returns the last revision that the archives of the existing namespaces have reached. An archive
   * of a tenant does not count if it is incomplete or ends long before another one: the restore
   * would lose the later changes of all.
   *
   * @throws BackupException if that is so for the archive of {@code default}
   */
  public long lastRevision() {
    List<Archived> existing =
        read().archives().stream().filter(one -> !one.dropped()).toList();
    Archived ofDefault = existing.get(0);
    if (!isComplete(ofDefault)) {
      throw new BackupException("the archive " + ofDefault.folder()
          + " lacks a file or a base backup: complete it, or choose an earlier --to-revision");
    }
    Map<Archived, Instant> times = existing.stream()
        .filter(this::isComplete)
        .collect(Collectors.toMap(one -> one, one -> lastTime(one.folder())));
    Instant earliest = Collections.max(times.values()).minus(LAG_MAX);
    times.values().removeIf(earliest::isAfter);
    if (!times.containsKey(ofDefault)) {
      throw new BackupException(
          "the archive " + ofDefault.folder() + " ends long before another: set --to-revision "
              + end(timeline(ofDefault))
              + " to accept the loss of later changes in all namespaces, or restore each folder by itself");
    }
    return times.keySet().stream().mapToLong(one -> end(timeline(one))).min().orElseThrow();
  }

  /** An archive without a time counts as far behind. */
  private Instant lastTime(String folder) {
    return ArchiveSource.lastTime(storage.folder(folder)).orElse(Instant.EPOCH);
  }

  private boolean isComplete(Archived one) {
    Timeline timeline = timeline(one);
    return end(timeline) > 0 && !timeline.hasLooseEnd();
  }

  /**
   * The archives of the namespaces that existed at a revision, by name.
   *
   * @param restorable that of {@code default} is the first
   * @param lacking why the others cannot restore it
   */
  public record AtRevision(Map<String, Archived> restorable, Map<String, String> lacking) {}

  /**
   * Finds the archives for a revision.
   *
   * @param leftOut receives a line for each namespace that did not exist then, or had no keys
   * @throws BackupException if that of {@code default} does not contain the revision
   */
  public AtRevision at(long revision, Consumer<String> leftOut) {
    Catalog catalog = read();
    catalog
        .waiting()
        .forEach(name -> leftOut.accept(
            "left out " + name + ": it was still empty or being filled, and has no archive"));
    // A renamed namespace has one archive for each name.
    Map<String, Archived> byId = new LinkedHashMap<>();
    catalog.archives().stream()
        .filter(one -> timeline(one).baseFor(revision).isPresent())
        .forEach(one -> byId.put(id(one), one));
    AtRevision found = new AtRevision(new LinkedHashMap<>(), new LinkedHashMap<>());
    byId.values().forEach(one -> found.restorable().put(one.namespace().name(), one));
    catalog.archives().stream()
        .filter(one -> !byId.containsKey(id(one)))
        .forEach(one -> explain(one, revision, found, leftOut));
    return found;
  }

  private void explain(Archived one, long revision, AtRevision found, Consumer<String> leftOut) {
    String name = one.namespace().name();
    Timeline timeline = timeline(one);
    if (revision <= one.createdRevision() || found.restorable().containsKey(name)) {
      leftOut.accept("left out " + one.folder() + ": it was created later");
    } else if (one.dropped() && revision > end(timeline)) {
      leftOut.accept(
          "left out " + one.folder() + ": it was dropped or renamed, and its archive ends earlier");
    } else {
      String why = "the archive " + one.folder() + " cannot restore revision " + revision
          + "; it has [" + ArchiveSource.text(timeline.restorable()) + "]";
      if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
        throw new BackupException(
            why + ": choose another revision, or restore each folder by itself");
      }
      found.lacking().put(name, why + ": restore its folder by itself");
    }
  }

  private static String id(Archived one) {
    return one.folder().substring(one.folder().lastIndexOf('-') + 1);
  }

  private Timeline timeline(Archived one) {
    return new ArchiveStore(storage.folder(one.folder())).timeline();
  }

  private static long end(Timeline timeline) {
    return timeline.restorable().stream().mapToLong(Timeline.Span::to).max().orElse(0);
  }
}
