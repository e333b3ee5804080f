package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.AdmissionCode;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.PlacementError;
import java.util.List;
import java.util.Optional;

/**
 * The refusal of a server that must not take part in the cluster, and its forms in messages.
 *
 * @param removed whether the cause is the removal of its member
 * @param message the cause and the solution in one line
 * @hidden
 */
@Internal
public record NotAdmitted(boolean removed, String message) {
  /** A PD of release 0.8 or older sends no code. Its refusals begin with these texts. */
  private static final String OLD_REMOVAL = "the member has been permanently removed";

  private static final List<String> OLD_REFUSALS = List.of(
      OLD_REMOVAL,
      "another data directory has replaced this one",
      "this data directory is a copy",
      "this data directory belongs to another epoch",
      "server/, store/ and the PD's directory do not belong to one member",
      "--initial-cluster-token is not that of the cluster",
      "another member has this peer URL",
      "the cluster at these addresses does not expect this server");

  /** Returns nothing if the error has another cause. */
  public static Optional<NotAdmitted> in(PlacementError error) {
    boolean refused = error.getAdmission() != AdmissionCode.ADMISSION_CODE_UNSPECIFIED
        || OLD_REFUSALS.stream().anyMatch(error.getMessage()::startsWith);
    return refused ? Optional.of(of(error.getAdmission(), error.getMessage())) : Optional.empty();
  }

  /** Returns nothing if the server is admitted. */
  public static Optional<NotAdmitted> in(ChangeServerResponse response) {
    return response.getNotAdmitted().isEmpty()
        ? Optional.empty()
        : Optional.of(of(response.getAdmission(), response.getNotAdmitted()));
  }

  private static NotAdmitted of(AdmissionCode code, String message) {
    boolean removed = switch (code) {
      case SERVER_REMOVED -> true;
      case SERVER_REFUSED, UNRECOGNIZED -> false;
      case ADMISSION_CODE_UNSPECIFIED -> message.startsWith(OLD_REMOVAL);
    };
    return new NotAdmitted(removed, message);
  }

  public PlacementError toError() {
    return PlacementError.newBuilder()
        .setCode(PlacementError.Code.INVALID)
        .setMessage(message)
        .setAdmission(code())
        .build();
  }

  public ChangeServerResponse toResponse() {
    return ChangeServerResponse.newBuilder()
        .setNotAdmitted(message)
        .setAdmission(code())
        .build();
  }

  private AdmissionCode code() {
    return removed ? AdmissionCode.SERVER_REMOVED : AdmissionCode.SERVER_REFUSED;
  }
}
