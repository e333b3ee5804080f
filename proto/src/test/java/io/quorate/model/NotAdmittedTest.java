package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.PlacementError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotAdmittedTest {
  @ParameterizedTest
  @CsvSource({
    "true, any other words",
    "false, any other words",
    "false, the member has been permanently removed from the cluster"
  })
  void theCodeDecidesWithAnyText(boolean removed, String message) {
    NotAdmitted sent = new NotAdmitted(removed, message);
    assertThat(NotAdmitted.in(sent.toError())).contains(sent);
    assertThat(NotAdmitted.in(sent.toResponse())).contains(sent);
  }

  @Test
  void anUnknownCodeIsARefusalAndNoRemoval() {
    PlacementError later =
        PlacementError.newBuilder().setAdmissionValue(99).setMessage("no").build();
    assertThat(NotAdmitted.in(later)).contains(new NotAdmitted(/* removed= */ false, "no"));
  }

  @Test
  void otherResponsesAreNoRefusals() {
    assertThat(NotAdmitted.in(PlacementError.newBuilder()
            .setCode(PlacementError.Code.INVALID)
            .setMessage("a store needs an address")
            .build()))
        .isEmpty();
    assertThat(NotAdmitted.in(ChangeServerResponse.getDefaultInstance())).isEmpty();
  }
}
