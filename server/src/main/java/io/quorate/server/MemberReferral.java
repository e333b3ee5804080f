package io.quorate.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import java.util.List;

/**
 * Names PD's members on a server that has none, so that the address of any server leads to the
 * cluster. Thread-safe; never blocks.
 */
final class MemberReferral extends PlacementServiceGrpc.PlacementServiceImplBase {
  private static final Status NO_MEMBER =
      Status.UNAVAILABLE.withDescription("no placement driver runs in this server");

  private volatile List<PlacementMember> members = List.of();

  void set(List<MemberStatus> current) {
    members = current.stream()
        .map(member -> PlacementTraffic.member(
            member.getMemberId(),
            member.getClientAddress().isEmpty() ? member.getAddress() : member.getClientAddress(),
            member.getAddress()))
        .toList();
  }

  /** The response names no leader and no term, so any response of a member takes precedence. */
  @Override
  public void members(MembersRequest request, StreamObserver<MembersResponse> out) {
    List<PlacementMember> known = members;
    // A joining PD member would count a response without a state as that of a voter.
    if (known.isEmpty() || request.getWithState()) {
      out.onError(NO_MEMBER.asRuntimeException());
    } else {
      out.onNext(MembersResponse.newBuilder().addAllMembers(known).build());
      out.onCompleted();
    }
  }
}
