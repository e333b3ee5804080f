package io.quorate.embedded.junit;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link WithQuorate}. Called by JUnit. */
public final class EmbeddedClusterExtension
    implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(EmbeddedClusterExtension.class);

  @Override
  public void beforeAll(ExtensionContext context) {
    cluster(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    SharedCluster started =
        context.getStore(NAMESPACE).remove(context.getRequiredTestClass(), SharedCluster.class);
    if (started != null) {
      started.release();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return (type == EmbeddedCluster.class || type == QuorateClient.class)
        && !SpringParameters.isResolvedBySpring(parameter, context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    SharedCluster started = cluster(context);
    return parameter.getParameter().getType() == QuorateClient.class
        ? started.client()
        : started.cluster();
  }

  private static SharedCluster cluster(ExtensionContext context) {
    // A nested class uses the cluster of the nearest annotated class around it.
    for (ExtensionContext outer = context;
        outer != null;
        outer = outer.getParent().orElse(null)) {
      Class<?> test = outer.getTestClass().orElse(Object.class);
      Optional<WithQuorate> wanted = AnnotationSupport.findAnnotation(test, WithQuorate.class);
      if (wanted.isPresent()) {
        return outer
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(
                test, _ -> SharedCluster.acquire(test, wanted.get()), SharedCluster.class);
      }
    }
    throw new ExtensionConfigurationException(
        context.getRequiredTestClass() + " needs @WithQuorate");
  }
}
