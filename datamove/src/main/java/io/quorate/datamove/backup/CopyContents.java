package io.quorate.datamove.backup;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.Internal;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CheckedJson;
import io.quorate.file.Checksums;
import io.quorate.namespace.NamespaceKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The namespaces that a backup, a snapshot or a point of an archive restores. Blocks on I/O.
 *
 * @param namespaces with their settings, {@code default} first; empty in a copy of one namespace
 * @param leftOut why namespaces that have existed cannot be restored, by their names
 * @param hasTenants whether the copy knows other namespaces than {@code default} at any revision
 * @param revision the highest one that an archive restores at its point; 0 for other copies
 * @hidden
 */
@Internal
public record CopyContents(
    List<Listed> namespaces,
    Map<String, String> leftOut,
    boolean hasTenants,
    long revision,
    Opener opener) {
  /** The list of a backup of release 0.9 or earlier, in which {@code default} has a folder too. */
  private static final String LIST = "_namespaces.json";

  /** Why namespaces are not in that list. Absent if all are. */
  private static final String LEFT_OUT = "_left-out.json";

  /** Has the checksums of both. A backup of release 0.8 or earlier lacks it. */
  private static final String CHECKSUMS = "_checksums.json";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Opens the keys of one namespace. */
  public interface Opener {
    /**
     * Opens a namespace by its name.
     *
     * @param resumed the revision with which an earlier run has begun the namespace; 0: none
     */
    BackupSource open(String name, long resumed);
  }

  /** The names of its components are a stored format. */
  record ListChecksums(String namespaces, String leftOut) {}

  /** Returns a copy of one namespace. */
  public static CopyContents ofOne(Opener opener) {
    return new CopyContents(List.of(), Map.of(), false, 0, opener);
  }

  /** Returns whether a place has a complete backup. */
  public static boolean isBackup(FileStorage place) {
    return place.list().stream()
        .anyMatch(entry -> entry.name().equals(LIST) || entry.name().equals(Manifest.NAME));
  }

  /** Reads the list of a backup, and compares its checksum. */
  public static CopyContents ofBackup(FileStorage place) {
    Set<String> files =
        place.list().stream().map(FileStorage.Entry::name).collect(Collectors.toSet());
    if (files.contains(LIST)) {
      return ofFolders(place, files);
    }
    BackupStore first = BackupStore.open(place);
    Opener opener = (name, resumed) -> name.equals(NamespaceKeys.DEFAULT_NAME)
        ? first
        : BackupStore.open(place.folder(BackupIndex.folder(name)));
    return first.index().map(index -> of(index, opener)).orElseGet(() -> ofOne(opener));
  }

  private static CopyContents of(BackupIndex index, Opener opener) {
    Map<String, String> leftOut = new LinkedHashMap<>();
    index.leftOut().forEach((name, why) -> leftOut.put(name, "the backup lacks it: " + why));
    return new CopyContents(index.namespaces(), leftOut, index.hasTenants(), 0, opener);
  }

  private static CopyContents ofFolders(FileStorage backup, Set<String> files) {
    try {
      String list = text(backup, LIST);
      String leftOut = files.contains(LEFT_OUT) ? text(backup, LEFT_OUT) : "";
      if (files.contains(CHECKSUMS)
          && !CheckedJson.read(backup, CHECKSUMS, ListChecksums.class)
              .equals(new ListChecksums(Checksums.hex(list), Checksums.hex(leftOut)))) {
        throw new IOException("checksum mismatch");
      }
      List<Listed> all = JSON.readValue(list, new TypeReference<List<Listed>>() {});
      if (all == null
          || all.isEmpty()
          || !NamespaceKeys.DEFAULT_NAME.equals(all.get(0).name())) {
        throw new IOException("it does not begin with the namespace default");
      }
      Map<String, String> reasons = leftOut.isEmpty()
          ? Map.of()
          : JSON.readValue(leftOut, new TypeReference<Map<String, String>>() {});
      return of(
          new BackupIndex(
              NamespaceKeys.DEFAULT_NAME, 0, all, Objects.requireNonNullElse(reasons, Map.of())),
          (name, resumed) -> BackupStore.open(backup.folder(name)));
    } catch (IOException e) {
      throw new BackupException(
          "cannot read " + LIST + " in " + backup + ": " + e.getMessage()
              + "; use another copy, or restore each folder by itself with --namespace",
          e);
    }
  }

  private static String text(FileStorage backup, String name) throws IOException {
    try (InputStream in = backup.read(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the line with the revision that an interrupted restore of an archive needs. */
  public Optional<String> announcement() {
    return revision > 0 ? Optional.of("restoring revision " + revision) : Optional.empty();
  }

  /** Returns the copy without its tenants. */
  public CopyContents onlyDefault() {
    return new CopyContents(List.of(), Map.of(), false, revision, opener);
  }

  /**
   * Opens the source for one namespace of the target: the one of that name, or the only one. The
   * caller closes it.
   */
  public BackupSource open(String name, long resumed) {
    if (!hasTenants) {
      return opener.open(NamespaceKeys.DEFAULT_NAME, resumed);
    }
    List<String> names = namespaces.stream().map(Listed::name).toList();
    if (!names.contains(name)) {
      throw new BackupException(
          "namespace " + name + " cannot be restored: "
              + leftOut.getOrDefault(
                  name,
                  "the copy has " + String.join(", ", names)
                      + ". For a dropped namespace, choose an earlier point of an archive. To restore one under another name, give its folder"));
    }
    return opener.open(name, resumed);
  }
}
