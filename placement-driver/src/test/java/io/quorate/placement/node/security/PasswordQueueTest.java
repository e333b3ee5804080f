package io.quorate.placement.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PasswordQueueTest {
  @Test
  void aFloodOfLoginsDelaysAnotherClientByOneLogin() {
    PasswordQueue<String> queue = new PasswordQueue<>();
    for (int i = 0; i < PasswordQueue.NAMESPACE_MAX; i++) {
      assertThat(queue.add(0, "flood", "wrong")).isEmpty();
    }
    assertThat(queue.add(0, "flood", "one too many")).contains("one too many");

    assertThat(queue.add(0, "operator", "right")).contains("wrong");
    assertThat(queue.add(1, "flood", "of a tenant")).isEmpty();

    assertThat(Stream.generate(queue::remove).limit(4))
        .containsExactly("wrong", "of a tenant", "right", "wrong");
  }
}
