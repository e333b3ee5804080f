package io.quorate.placement.cluster;

import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthError;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.history.GcBarrier;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.CopyChange;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Closes a namespace for a restore or migration, passes it to another run, or opens it. The end of
 * a restore also releases its GC barriers, so that no crash can leave one without the other.
 *
 * @param auth changes users, roles or authentication in the same step; the default instance does
 *     not. With a change that keeps the state, it takes effect only while that run fills the
 *     namespace.
 */
public record ChangeCopy(int namespace, CopyChange change, AdministerRequest auth)
    implements PlacementRecord {
  private static final int SOURCE_CHARS_MAX = 256;

  @Override
  public ReplayResult replay(ClusterImage image) {
    Optional<InboundCopy> now =
        image.namespaces().table().find(namespace).map(NamespaceInfo::getCopy);
    if (now.isEmpty()) {
      return ReplayResult.refused(
          image, ProposalResult.Reason.INVALID, AuthError.NAMESPACE_NOT_FOUND.text());
    }
    if (change.getNext().getSource().length() > SOURCE_CHARS_MAX) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.INVALID,
          "the source of a copy may have at most " + SOURCE_CHARS_MAX + " characters");
    }
    boolean keepsState = change.getExpected().equals(change.getNext());
    if (!keepsState && now.get().equals(change.getNext())) {
      return ReplayResult.done(image);
    }
    if (!now.get().equals(change.getExpected())) {
      return ReplayResult.refused(image, ProposalResult.Reason.STALE, InboundCopies.SUPERSEDED);
    }
    ClusterImage next = image;
    for (PlacementRecord step : steps(image.in(namespace))) {
      ReplayResult result =
          next.with(namespace == NamespaceKeys.DEFAULT ? step : new InNamespace(namespace, step));
      if (result.proposalResult() instanceof ProposalResult.Refused) {
        return new ReplayResult(image, result.proposalResult());
      }
      next = result.image();
    }
    if (keepsState) {
      return ReplayResult.done(next);
    }
    Namespaces all = next.namespaces();
    return ReplayResult.done(
        next.withNamespaces(all.with(all.table().find(namespace).orElseThrow().toBuilder()
            .setCopy(change.getNext())
            .build())));
  }

  private List<PlacementRecord> steps(ClusterImage own) {
    List<PlacementRecord> steps = new ArrayList<>();
    if (AuthChange.isChange(auth)) {
      steps.add(new ChangeAuth(auth));
    }
    if (InboundCopies.isClosed(change.getExpected()) && !InboundCopies.isClosed(change.getNext())) {
      own.history().gcBarriers().keySet().stream()
          .filter(GcBarrier::isOfRestore)
          .forEach(name -> steps.add(new DeleteGcBarrier(name, DeleteGcBarrier.RELEASED)));
    }
    return steps;
  }
}
