package io.quorate.placement.cluster;

import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthImage;
import io.quorate.proto.AdministerRequest;

/**
 * Changes users or roles. Every oracle response carries the new auth revision.
 *
 * @param change the call, with passwords already hashed
 */
public record ChangeAuth(AdministerRequest change) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    if (image.namespaces().table().ofUser(change.getUserAdd().getName()).isPresent()) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.INVALID,
          "quorate: this name selects a namespace: add the user there, with --namespace");
    }
    AuthChange.Result result = AuthChange.apply(image.auth(), change);
    AuthImage next = image.featureLevel() >= ReplayLevels.EARLIER_AUTH_NONCES
        ? result.image()
        : result.image().withoutEarlierNonces();
    return result.refusal().isEmpty()
        ? ReplayResult.given(image.withAuth(next), next.revision())
        : ReplayResult.refused(image, ProposalResult.Reason.INVALID, result.refusal());
  }

  /** Omits the password hashes. */
  @Override
  public String toString() {
    return "ChangeAuth " + change.getCallCase();
  }
}
