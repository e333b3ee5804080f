package io.quorate.spring;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.SharedCluster;
import io.quorate.embedded.junit.WithQuorate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Connects the application context of a test to the cluster of its {@link WithQuorate}, and closes
 * the context with the test class. Spring loads it for all tests, also without the embedded cluster
 * on the class path. Stateless.
 */
final class EmbeddedClusterTestSupport
    implements ContextCustomizerFactory, TestExecutionListener, Ordered {
  private static final String ANNOTATION = "io.quorate.embedded.junit.WithQuorate";

  private static MergedAnnotations annotations(Class<?> test) {
    return MergedAnnotations.from(test, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
  }

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    for (Class<?> test = testClass; test != null; test = test.getEnclosingClass()) {
      if (annotations(test).isPresent(ANNOTATION)) {
        return new Connection(test);
      }
    }
    return null;
  }

  /** The first place makes it the last listener after a class. The others still use the context. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void afterTestClass(TestContext context) {
    if (annotations(context.getTestClass()).isPresent(ANNOTATION)) {
      context.markApplicationContextDirty(DirtiesContext.HierarchyMode.CURRENT_LEVEL);
    }
  }

  /** A part of the key of Spring's cache, so classes with different clusters share no context. */
  private record Connection(Class<?> test) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      WithQuorate wanted = annotations(test).get(WithQuorate.class).synthesize();
      SharedCluster shared = SharedCluster.acquire(test, wanted);
      // Beans are destroyed in reverse order, so the cluster outlives all of them.
      ((DefaultSingletonBeanRegistry) context.getBeanFactory())
          .registerDisposableBean(SharedCluster.class.getName(), shared::release);
      // Spring resolves all parameters of an autowired constructor. The cluster is no bean, which
      // the context would close.
      context
          .getBeanFactory()
          .registerResolvableDependency(EmbeddedCluster.class, shared.cluster());
      // Above the application's files, and below the test's own properties.
      context
          .getEnvironment()
          .getPropertySources()
          .addBefore(
              StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
              new MapPropertySource(
                  ANNOTATION,
                  Map.of(
                      "quorate.placement",
                      shared.cluster().pdAddresses(),
                      "quorate.namespace",
                      wanted.namespace())));
    }
  }
}
