package io.quorate.placement.cluster;

import io.quorate.proto.NamespaceInfo;

/**
 * Opens a namespace that has replaced another one. The compaction tells the watchers of the old one
 * to list again.
 *
 * @param compacted above every revision at which such a watcher can continue
 */
public record OpenNamespace(int namespace, long compacted) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    Namespaces all = image.namespaces();
    return ReplayResult.done(all.table()
        .find(namespace)
        .filter(NamespaceInfo::getOpening)
        .map(info -> info.toBuilder()
            .setOpening(false)
            .setCompacted(Math.max(compacted, info.getCompacted()))
            .build())
        .map(info -> image.withNamespaces(all.with(info, all.content(namespace))))
        .orElse(image));
  }
}
