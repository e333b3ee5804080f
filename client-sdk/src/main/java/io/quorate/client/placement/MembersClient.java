package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.proto.ChangeMemberRequest;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.ListMembersRequest;
import io.quorate.proto.ListMembersResponse;
import io.quorate.proto.MemberAdminGrpc;
import io.quorate.proto.MemberStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists, adds and removes placement drivers. With authentication it needs the role root. Belongs to
 * a {@link PlacementClient} and is closed with it. Thread-safe.
 */
@Api
public final class MembersClient {
  private final AdminClient.LeaderCaller leaderCaller;

  MembersClient(AdminClient.LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /** Returns the members, and the running placement drivers that are not members. */
  public CompletableFuture<List<MemberStatus>> list() {
    return leaderCaller
        .request(
            MemberAdminGrpc.getListMembersMethod(),
            envelope -> ListMembersRequest.newBuilder().setEnvelope(envelope).build(),
            ListMembersResponse::getError)
        .thenApply(ListMembersResponse::getMembersList);
  }

  /**
   * Starts the next step of adding a running placement driver. Repeat the call until the response
   * says done.
   */
  public CompletableFuture<ChangeMemberResponse> add(long id) {
    return change(ChangeMemberRequest.newBuilder().setMemberId(id).build());
  }

  /** Starts the next step of removing a member. Repeat the call until the response says done. */
  public CompletableFuture<ChangeMemberResponse> remove(long id) {
    return change(
        ChangeMemberRequest.newBuilder().setMemberId(id).setRemove(true).build());
  }

  /**
   * Returns the client for whole servers.
   *
   * @hidden
   */
  public ServersClient servers() {
    return new ServersClient(leaderCaller);
  }

  private CompletableFuture<ChangeMemberResponse> change(ChangeMemberRequest request) {
    return leaderCaller.request(
        MemberAdminGrpc.getChangeMemberMethod(),
        envelope -> request.toBuilder().setEnvelope(envelope).build(),
        ChangeMemberResponse::getError);
  }
}
