package io.quorate.store.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.auth.Principal;
import org.junit.jupiter.api.Test;

class CallSlotsTest {
  private final CallSlots slots = new CallSlots(16);

  private int takeAll(Principal caller) {
    int taken = 0;
    while (slots.tryAcquire(caller)) {
      taken++;
    }
    return taken;
  }

  @Test
  void eachGroupLeavesSlotsForTheOthers() {
    assertThat(takeAll(Principal.ANONYMOUS)).isEqualTo(8);
    assertThat(takeAll(Principal.UNPROVEN)).isZero();
    assertThat(takeAll(Principal.user("alice", 1))).isEqualTo(4);
    assertThat(takeAll(Principal.SYSTEM)).isEqualTo(4);
    slots.release(Principal.SYSTEM);
    assertThat(slots.total()).isEqualTo(15);
  }
}
