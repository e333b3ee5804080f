package io.quorate.placement.cluster;

import io.quorate.auth.AuthError;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import java.util.Optional;

/** Applies a record about history, users or roles to another namespace than {@code default}. */
public record InNamespace(int namespace, PlacementRecord change) implements PlacementRecord {
  /** Returns the record that makes the change in any namespace. */
  public static PlacementRecord of(int namespace, PlacementRecord change) {
    return namespace == NamespaceKeys.DEFAULT ? change : new InNamespace(namespace, change);
  }

  @Override
  public ReplayResult replay(ClusterImage image) {
    Optional<NamespaceInfo> info = image.namespaces().table().find(namespace);
    if (info.isEmpty()) {
      return ReplayResult.refused(
          image, ProposalResult.Reason.INVALID, AuthError.NAMESPACE_NOT_FOUND.text());
    }
    ReplayResult result = change.replay(image.in(namespace));
    ClusterImage own = result.image();
    return new ReplayResult(
        image.withNamespaces(image
            .namespaces()
            .with(
                info.get().toBuilder().setCompacted(own.marks().compacted()).build(),
                new Namespaces.Content(own.history(), own.auth()))),
        result.proposalResult());
  }
}
