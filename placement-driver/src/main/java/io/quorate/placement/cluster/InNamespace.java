package io.quorate.placement.cluster;

import io.quorate.auth.AuthError;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceInfo;
import java.util.Optional;

/** Applies a record about history, users or roles to another namespace than {@code default}. */
public record InNamespace(int namespace, PlacementRecord change) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    Optional<NamespaceInfo> info = image.namespaces().table().find(namespace);
    if (info.isEmpty()) {
      return ReplayResult.refused(
          image, ProposalResult.Reason.INVALID, AuthError.NAMESPACE_NOT_FOUND.text());
    }
    ReplayResult result = change.replay(image.in(namespace));
    ClusterImage own = result.image();
    long quota = NamespaceTable.authQuota(info.get());
    if (change instanceof ChangeAuth
        && image.featureLevel() >= ReplayLevels.AUTH_QUOTAS
        && own.auth().bytes() > Math.max(quota, image.in(namespace).auth().bytes())) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.INVALID,
          "quorate: users, roles and permissions of the namespace may have " + quota
              + " bytes: delete some, or have the operator raise its --auth-quota");
    }
    return new ReplayResult(
        image.withNamespaces(image
            .namespaces()
            .with(
                info.get().toBuilder().setCompacted(own.marks().compacted()).build(),
                new Namespaces.Content(own.history(), own.auth()))),
        result.proposalResult());
  }
}
