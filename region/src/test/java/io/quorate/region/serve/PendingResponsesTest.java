package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

class PendingResponsesTest {
  @Seeds(4)
  void eachRequestReceivesOneResponse(long seed) {
    Random random = new Random(seed);
    PendingResponses pending = new PendingResponses(Runnable::run);
    List<Consumer<Response>> sinks = new ArrayList<>();
    Set<Integer> open = new HashSet<>();
    for (int step = 0; step < 2_000; step++) {
      if (sinks.isEmpty() || random.nextBoolean()) {
        int id = sinks.size();
        open.add(id);
        sinks.add(pending.sink(
            Request.getDefaultInstance(),
            response -> assertThat(open.remove(id)).isTrue()));
      } else if (random.nextInt(10) > 0) {
        int id = Math.max(0, sinks.size() - 1 - random.nextInt(8));
        sinks.get(id).accept(Response.getDefaultInstance());
        assertThat(open).doesNotContain(id);
      } else {
        pending.endAll("ended");
        assertThat(open).isEmpty();
      }
    }
  }
}
