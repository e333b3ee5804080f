package io.quorate.placement.cluster;

import io.quorate.auth.AuthImage;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.history.History;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceUpdate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The namespaces in the persistent cluster state. Immutable.
 *
 * @param table what the other processes learn of them
 * @param contents by id, without {@code default}
 * @param nonces of the last changes by operators, the newest first
 */
public record Namespaces(NamespaceTable table, Map<Integer, Content> contents, List<Long> nonces) {
  public static final Namespaces NONE = new Namespaces(NamespaceTable.EMPTY, Map.of(), List.of());

  private static final int NONCES_MAX = 256;

  /**
   * What only PD knows of a namespace.
   *
   * @param history without the times of revisions, which are the cluster's
   */
  public record Content(History history, AuthImage auth) {
    static final Content EMPTY = new Content(History.EMPTY, AuthImage.EMPTY);

    /** Replaces every copy of the users of a dropped namespace, and admits no caller. */
    static final Content DROPPED = new Content(
        History.EMPTY,
        new AuthImage(Long.MAX_VALUE, /* enabled= */ true, new TreeMap<>(), new TreeMap<>(), 0));
  }

  public Namespaces {
    contents = Map.copyOf(contents);
    nonces = List.copyOf(nonces);
  }

  /**
   * Returns the namespaces of a cluster whose PD data was lost. They have no port and no users, so
   * only an operator reaches them.
   *
   * @param ids ascending
   * @param bound above every revision, and so above every GC safe point of their regions
   * @param noUsers newer than every copy of the lost users
   */
  static Namespaces recovered(List<Integer> ids, long bound, AuthImage noUsers) {
    int lastId = ids.isEmpty() ? 0 : ids.get(ids.size() - 1);
    NamespaceUpdate.Builder all = NamespaceUpdate.newBuilder().setVersion(bound).setLastId(lastId);
    Map<Integer, Content> contents = new HashMap<>();
    for (int id : ids) {
      all.addChangedBuilder()
          .setId(id)
          .setName("recovered-" + id)
          .setCompacted(bound)
          .setGcSafePoint(bound)
          .setAuthRevision(noUsers.revision());
      contents.put(id, new Content(History.EMPTY, noUsers));
    }
    return lastId == 0
        ? NONE
        : new Namespaces(NamespaceTable.EMPTY.with(all.build()), contents, List.of());
  }

  /** Returns the namespaces without their history before a revision, and without GC barriers. */
  Namespaces compacted(long revision, long leastAuthRevision) {
    NamespaceUpdate.Builder all = update(table.lastId());
    Map<Integer, Content> next = new HashMap<>();
    contents.forEach((id, content) -> {
      AuthImage auth = content.auth().withRevisionAtLeast(leastAuthRevision);
      next.put(id, new Content(History.EMPTY, auth));
      all.addChanged(table.find(id).orElseThrow().toBuilder()
          .setCompacted(revision)
          .setGcSafePoint(revision)
          .setAuthRevision(auth.revision())
          .setRestoring(false));
    });
    return contents.isEmpty() ? this : new Namespaces(table.with(all.build()), next, nonces);
  }

  Content content(int id) {
    return contents.getOrDefault(id, Content.DROPPED);
  }

  Namespaces with(NamespaceInfo info) {
    return table.find(info.getId()).equals(Optional.of(info))
        ? this
        : new Namespaces(
            table.with(update(info.getId()).addChanged(info).build()), contents, nonces);
  }

  /** Sets the content of a namespace, and the fields of its record that follow from it. */
  Namespaces with(NamespaceInfo info, Content content) {
    Map<Integer, Content> all = new HashMap<>(contents);
    all.put(info.getId(), content);
    return new Namespaces(table, all, nonces)
        .with(info.toBuilder()
            .setGcSafePoint(content.history().gcSafePoint(info.getCompacted()))
            .setAuthRevision(content.auth().revision())
            .setRestoring(
                content.history().gcBarriers().keySet().stream().anyMatch(GcBarrier::isOfRestore))
            .build());
  }

  Namespaces without(int id) {
    Map<Integer, Content> all = new HashMap<>(contents);
    all.remove(id);
    return new Namespaces(table.with(update(id).addDropped(id).build()), all, nonces);
  }

  Namespaces changedBy(long nonce) {
    return nonce == 0
        ? this
        : new Namespaces(
            table,
            contents,
            Stream.concat(Stream.of(nonce), nonces.stream()).limit(NONCES_MAX).toList());
  }

  private NamespaceUpdate.Builder update(int id) {
    return NamespaceUpdate.newBuilder()
        .setVersion(table.version() + 1)
        .setLastId(Math.max(id, table.lastId()));
  }
}
