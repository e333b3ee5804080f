package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.AdmissionCode;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.PlacementError;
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
  /** Returns nothing if the error has another cause. */
  public static Optional<NotAdmitted> in(PlacementError error) {
    boolean refused = error.getAdmission() != AdmissionCode.ADMISSION_CODE_UNSPECIFIED;
    return refused ? Optional.of(of(error.getAdmission(), error.getMessage())) : Optional.empty();
  }

  /** Returns nothing if the server is admitted. */
  public static Optional<NotAdmitted> in(ChangeServerResponse response) {
    return response.getNotAdmitted().isEmpty()
        ? Optional.empty()
        : Optional.of(of(response.getAdmission(), response.getNotAdmitted()));
  }

  private static NotAdmitted of(AdmissionCode code, String message) {
    return new NotAdmitted(code == AdmissionCode.SERVER_REMOVED, message);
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
