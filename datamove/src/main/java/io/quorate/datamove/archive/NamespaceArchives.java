package io.quorate.datamove.archive;

import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CheckedJson;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The archive of all namespaces: an ordinary archive for each in a folder of its own, and their
 * list. Each timeline of {@code default} has its own list, so a late write of a predecessor changes
 * nothing. Only {@link #folderOf} is thread-safe. Blocks on I/O.
 *
 * @hidden
 */
@Internal
public final class NamespaceArchives {
  private static final String LIST = "_archives.json";
  private static final String LOCK = "_archives.lock";
  private static final Pattern LISTS = Pattern.compile("_archives(?:-(\\d{1,9}))?\\.json");
  private static final String OF_DEFAULT = NamespaceKeys.DEFAULT_NAME + "-" + NamespaceKeys.DEFAULT;

  /** Archives that ran until the same stop end closer to each other. */
  private static final Duration LAG_MAX = Duration.ofMinutes(5);

  private final FileStorage storage;
  private volatile Catalog current = new Catalog(0, List.of(), List.of());
  private Optional<Catalog> stored = Optional.empty();

  /**
   * An entry of the list. The names of its components are a stored format.
   *
   * @param namespace its latest settings
   * @param id absent in a list of release 0.8 or earlier, where the folder ends with it
   */
  public record Archived(
      String folder,
      Listed namespace,
      long createdRevision,
      boolean dropped,
      @Nullable Integer id) {
    int namespaceId() {
      return id != null ? id : Integer.parseInt(folder.substring(folder.lastIndexOf('-') + 1));
    }

    boolean isOf(NamespaceInfo info) {
      return namespaceId() == info.getId() && namespace.name().equals(info.getName());
    }
  }

  /**
   * The content of the list. The names of its components are a stored format.
   *
   * @param waiting names of the namespaces that have no archive yet
   */
  record Catalog(long clusterId, List<Archived> archives, List<String> waiting) {
    Catalog {
      waiting = Objects.requireNonNullElse(waiting, List.of());
    }

    Optional<String> folderOf(NamespaceInfo info) {
      return archives.stream()
          .filter(one -> one.isOf(info))
          .map(Archived::folder)
          .findFirst();
    }

    /** @param newFolder chooses the folder of a namespace that has none yet */
    Catalog with(EachNamespace.Listing existing, Function<NamespaceInfo, String> newFolder) {
      Map<String, Archived> next = new LinkedHashMap<>();
      archives.forEach(old -> next.put(
          old.folder(),
          new Archived(old.folder(), old.namespace(), old.createdRevision(), true, old.id())));
      for (NamespaceInfo info : existing.covered()) {
        String folder = folderOf(info).orElseGet(() -> newFolder.apply(info));
        next.put(
            folder,
            new Archived(folder, Listed.of(info), info.getCreatedRevision(), false, info.getId()));
      }
      return new Catalog(clusterId, List.copyOf(next.values()), existing.waiting());
    }
  }

  public NamespaceArchives(FileStorage storage) {
    this.storage = storage;
  }

  public static boolean isArchiveOfAll(FileStorage place) {
    return !lists(place).isEmpty();
  }

  /** Returns the timelines that have a list. */
  private static NavigableSet<Integer> lists(FileStorage place) {
    return place.list().stream()
        .map(entry -> LISTS.matcher(entry.name()))
        .filter(Matcher::matches)
        .map(
            name -> name.group(1) == null ? TimelineStorage.FIRST : Integer.parseInt(name.group(1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String list(int timeline) {
    return timeline == TimelineStorage.FIRST ? LIST : "_archives-" + timeline + ".json";
  }

  /**
   * Keeps the list up to date while the archives run.
   *
   * @param takeOver see {@link io.quorate.datamove.Archive#takeOverTimeline}
   */
  public void run(
      QuorateClient operator, EachNamespace archives, int takeOver, Consumer<String> lines)
      throws InterruptedException {
    if (!isArchiveOfAll(storage)
        && !storage.list().stream()
            .map(FileStorage.Entry::name)
            .allMatch(name -> name.startsWith("_archives") || name.equals(OF_DEFAULT))) {
      throw new BackupException(
          storage + " is no archive of all namespaces: use an empty directory");
    }
    ArchivedCluster cluster = ArchivedCluster.of(operator);
    if (cluster.namespace() != NamespaceKeys.DEFAULT) {
      throw new BackupException("only root of the namespace default can use --all-namespaces");
    }
    int timeline = new TimelineHistory(storage.folder(OF_DEFAULT)).enter(cluster, takeOver);
    try (WriterLock lock = TimelineStorage.of(storage, timeline).lock(LOCK)) {
      NavigableSet<Integer> lists = lists(storage);
      Optional<Catalog> earlier = Optional.ofNullable(lists.lower(timeline)).map(this::read);
      stored = lists.contains(timeline) ? Optional.of(read(timeline)) : Optional.empty();
      // After a recovery, the same cluster continues all of its archives.
      List<Archived> own = stored
          .or(() -> earlier.filter(before -> before.clusterId() == cluster.cluster()))
          .map(Catalog::archives)
          .orElse(List.of());
      current = new Catalog(cluster.cluster(), own, List.of());
      archives.run(existing -> {
        current =
            current.with(existing, info -> newFolder(cluster.in(info), info, timeline, earlier));
        store(timeline, lock, lines);
      });
    }
  }

  /**
   * A restored namespace continues the archive of its source. Its timeline begins before the list
   * names the folder, so that no restore takes later revisions of the source for its own.
   */
  private String newFolder(
      ArchivedCluster cluster, NamespaceInfo info, int timeline, Optional<Catalog> earlier) {
    if (info.getId() == NamespaceKeys.DEFAULT || timeline == TimelineStorage.FIRST) {
      return EachNamespace.label(info);
    }
    return earlier.stream()
        .flatMap(catalog -> catalog.archives().stream())
        .filter(one -> one.namespace().name().equals(info.getName()))
        .map(Archived::folder)
        .filter(
            folder -> current.archives().stream().noneMatch(one -> one.folder().equals(folder)))
        .filter(folder -> continues(cluster, folder))
        .findFirst()
        .orElse(EachNamespace.label(info) + "." + timeline);
  }

  private boolean continues(ArchivedCluster cluster, String folder) {
    try {
      return new TimelineHistory(storage.folder(folder)).tryEnter(cluster).isPresent();
    } catch (BackupException corrupt) {
      // The files of one tenant must not stop the archives of the others.
      return false;
    }
  }

  /** Returns the place for a namespace whose transfer has started. */
  public FileStorage folderOf(NamespaceInfo namespace) {
    return storage.folder(current.folderOf(namespace).orElseThrow());
  }

  private void store(int timeline, WriterLock lock, Consumer<String> lines) {
    try {
      if (!stored.equals(Optional.of(current))) {
        lock.check();
        storage.put(list(timeline), CheckedJson.encode(current));
        storage.sync();
        stored = Optional.of(current);
      }
    } catch (StorageException e) {
      // Without a first list, a restore would use that of the predecessor.
      if (e instanceof LockLostException || stored.isEmpty()) {
        throw e;
      }
      lines.accept("writing the list of namespaces failed, retrying: " + e.getMessage());
    }
  }

  private Catalog read() {
    return read(lists(storage).last());
  }

  private Catalog read(int timeline) {
    try {
      Catalog catalog = CheckedJson.read(storage, list(timeline), Catalog.class);
      if (catalog.archives() == null || catalog.archives().isEmpty()) {
        throw new IOException("it names no namespace");
      }
      return catalog;
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + list(timeline) + " in " + storage + ": " + e.getMessage()
              + "; take it from another copy, or restore each folder by itself with --namespace",
          e);
    }
  }

  /** Checks all lists. Returns the folders of the namespaces that exist, by their names. */
  public Map<String, FileStorage> existing() {
    lists(storage).forEach(this::read);
    Map<String, FileStorage> folders = new LinkedHashMap<>();
    read().archives().stream()
        .filter(one -> !one.dropped())
        .forEach(one -> folders.put(one.namespace().name(), storage.folder(one.folder())));
    return folders;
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
          + " lacks a file or a base backup: complete it, or choose an earlier --to-revision from ["
          + ArchiveSource.text(view(ofDefault).restorable()) + "]");
    }
    Map<Archived, Instant> times = existing.stream()
        .filter(this::isComplete)
        .collect(Collectors.toMap(one -> one, one -> lastTime(one.folder())));
    Instant earliest = Collections.max(times.values()).minus(LAG_MAX);
    times.values().removeIf(earliest::isAfter);
    if (!times.containsKey(ofDefault)) {
      throw new BackupException(
          "the archive " + ofDefault.folder() + " ends long before another: set --to-revision "
              + view(ofDefault).end()
              + " to accept the loss of later changes in all namespaces, or restore each folder by itself");
    }
    return times.keySet().stream().mapToLong(one -> view(one).end()).min().orElseThrow();
  }

  /** An archive without a time counts as far behind. */
  private Instant lastTime(String folder) {
    return ArchiveSource.lastTime(storage.folder(folder)).orElse(Instant.EPOCH);
  }

  private boolean isComplete(Archived one) {
    return view(one).isComplete();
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
    NavigableSet<Integer> lists = lists(storage);
    Catalog catalog = read(ArchiveView.of(storage.folder(OF_DEFAULT))
        .partFor(revision)
        .map(part -> Objects.requireNonNullElse(lists.floor(part.number()), lists.first()))
        .orElse(lists.last()));
    catalog
        .waiting()
        .forEach(name -> leftOut.accept(
            "left out " + name + ": it was still empty or being filled, and has no archive"));
    // A renamed namespace has one archive for each name.
    Map<Integer, Archived> byId = new LinkedHashMap<>();
    catalog.archives().stream()
        .filter(one -> view(one).partFor(revision).isPresent())
        .forEach(one -> byId.put(one.namespaceId(), one));
    AtRevision found = new AtRevision(new LinkedHashMap<>(), new LinkedHashMap<>());
    byId.values().forEach(one -> found.restorable().put(one.namespace().name(), one));
    catalog.archives().stream()
        .filter(one -> !byId.containsKey(one.namespaceId()))
        .forEach(one -> explain(one, revision, found, leftOut));
    return found;
  }

  private void explain(Archived one, long revision, AtRevision found, Consumer<String> leftOut) {
    String name = one.namespace().name();
    ArchiveView view = view(one);
    if (revision <= one.createdRevision() || found.restorable().containsKey(name)) {
      leftOut.accept("left out " + one.folder() + ": it was created later");
    } else if (one.dropped() && revision > view.end()) {
      leftOut.accept(
          "left out " + one.folder() + ": it was dropped or renamed, and its archive ends earlier");
    } else {
      String why = "the archive " + one.folder() + " cannot restore revision " + revision
          + "; it has [" + ArchiveSource.text(view.restorable()) + "]";
      if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
        throw new BackupException(
            why + ": choose another revision, or restore each folder by itself");
      }
      found.lacking().put(name, why + ": restore its folder by itself");
    }
  }

  private ArchiveView view(Archived one) {
    return ArchiveView.of(storage.folder(one.folder()));
  }
}
