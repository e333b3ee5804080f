package io.quorate.soak.network;

import java.time.Duration;

/** What can happen to the link between two processes. */
public enum LinkFault {
  CUT(Link.CUT, Link.CUT),
  /** Nothing from the first process reaches the second one. */
  ONE_WAY(Link.CUT, Link.GOOD),
  /** A round trip takes 200 ms. */
  DELAY(Link.of(Duration.ofMillis(200), 0)),
  /** A round trip takes 10 ms, and 5 % of the packets are lost. */
  LOSS(Link.of(Duration.ofMillis(10), 0.05));

  @SuppressWarnings("ImmutableEnumChecker") // A record of immutable values.
  private final Link forth;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Link back;

  LinkFault(Link both) {
    this(both, both);
  }

  LinkFault(Link forth, Link back) {
    this.forth = forth;
    this.back = back;
  }

  /** Returns whether no connection between the two processes works. */
  public boolean isCut() {
    return forth.cut();
  }

  public void inject(FaultyNetwork network, String first, String second) {
    network.set(first, second, forth);
    network.set(second, first, back);
  }
}
