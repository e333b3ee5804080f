package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.lmax.disruptor.RingBuffer;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What a user's project does with SDK, JUnit extension and Spring Boot starter. */
@WithQuorate
class OutsideTest {
  private static final Bytes GREETING = Bytes.utf8("greeting");

  @EnableAutoConfiguration
  static class Application {}

  @Test
  void theApplicationHasTheOriginalDisruptor() {
    assertEquals(8, RingBuffer.createSingleProducer(Object::new, 8).remainingCapacity());
  }

  @Test
  void clientReadsWhatASpringApplicationWrote(EmbeddedCluster cluster, QuorateClient client) {
    new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withPropertyValues("quorate.placement=" + cluster.pdAddresses())
        .run(application -> {
          application.getBean(QuorateClient.class).blocking().put(GREETING, Bytes.utf8("hello"));
          // Spring Boot 3 and 4 have different types for health.
          Object indicator = application.getBean("quorateHealthIndicator");
          assertTrue(indicator.getClass().getMethod("health").invoke(indicator).toString().startsWith("UP"));
        });
    assertEquals("hello", client.blocking().get(GREETING).orElseThrow().value().toUtf8());
  }
}
