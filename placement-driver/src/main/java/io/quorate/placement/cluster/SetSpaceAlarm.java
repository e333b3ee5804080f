package io.quorate.placement.cluster;

/**
 * Raises or clears the NOSPACE alarm of a namespace.
 *
 * @param backendQuota {@code --quota-backend-bytes} of the leader for {@code default}; otherwise 0
 */
public record SetSpaceAlarm(int namespace, boolean raised, long backendQuota)
    implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    Namespaces all = image.namespaces();
    return ReplayResult.done(all.table()
        .find(namespace)
        .map(info -> info.toBuilder()
            .setNoSpace(raised)
            .setBackendQuotaBytes(backendQuota)
            .build())
        .map(info -> image.withNamespaces(all.with(info)))
        .orElse(image));
  }
}
