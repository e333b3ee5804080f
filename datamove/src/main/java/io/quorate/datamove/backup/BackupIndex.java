package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The namespaces of a backup. Its own files hold the first one, and each other one is a backup in a
 * folder. The names of the components are a stored format. Immutable.
 *
 * @param namespace whose keys the backup's own files hold
 * @param copyRun the last restore or migration into that namespace
 * @param namespaces with their settings, {@code default} first; empty unless the backup covers all
 * @param leftOut why other namespaces are missing, by their names
 * @hidden
 */
@Internal
public record BackupIndex(
    String namespace, long copyRun, List<Listed> namespaces, Map<String, String> leftOut) {
  public BackupIndex {
    namespaces = List.copyOf(namespaces);
    leftOut = Collections.unmodifiableMap(new LinkedHashMap<>(leftOut));
  }

  /** Returns the folder of another namespace. No namespace begins with an underscore. */
  static String folder(String name) {
    return name.endsWith(".json") || name.endsWith(".qbk") ? "_" + name : name;
  }

  BackupIndex withOthers(List<Listed> all, Map<String, String> missing) {
    return new BackupIndex(namespace, copyRun, all, missing);
  }

  boolean hasTenants() {
    return namespaces.size() > 1 || !leftOut.isEmpty();
  }
}
