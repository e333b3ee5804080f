package shop;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestConstructor;

/** Each parameter has exactly one resolver, Spring or Quorate. */
@SpringBootTest(classes = SpringBootApplicationTest.Application.class)
@WithQuorate
@TestConstructor(autowireMode = TestConstructor.AutowireMode.ALL)
class ParametersTest {
  private final QuorateClient bean;
  private final EmbeddedCluster cluster;

  ParametersTest(QuorateClient bean, EmbeddedCluster cluster) {
    this.bean = bean;
    this.cluster = cluster;
  }

  @Test
  void aQualifiedClientIsTheBean(@Qualifier("quorateClient") QuorateClient qualified) {
    assertSame(bean, qualified);
  }

  @Test
  void otherParametersBelongToTheSameCluster(QuorateClient plain, EmbeddedCluster given) {
    assertSame(cluster, given);
    assertNotSame(bean, plain);
    Bytes key = Bytes.utf8("key");
    bean.blocking().put(key, key);
    assertTrue(plain.blocking().get(key).isPresent());
  }

  @Nested
  class Inner {
    private final QuorateClient injected;

    Inner(QuorateClient injected) {
      this.injected = injected;
    }

    @Test
    void aNestedClassInheritsTheMode() {
      assertSame(bean, injected);
    }
  }
}
