package io.quorate.embedded.junit;

import java.lang.reflect.AnnotatedElement;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Finds the parameters of a test that Spring resolves, since JUnit allows only one resolver. It
 * asks Spring's own extension, whose rules depend on annotations, properties and its version.
 * Stateless.
 */
final class SpringParameters {
  private static final String EXTENSION =
      "org.springframework.test.context.junit.jupiter.SpringExtension";

  private SpringParameters() {}

  static boolean isResolvedBySpring(ParameterContext parameter, ExtensionContext context) {
    return extension(context)
        .map(type -> ((ParameterResolver) ReflectionSupport.newInstance(type))
            .supportsParameter(parameter, context))
        // A field can register the extension too.
        .orElseGet(() -> isAutowired(parameter));
  }

  /** Returns Spring's extension if the test or a class around it is annotated with it. */
  private static Optional<Class<?>> extension(ExtensionContext context) {
    return Stream.iterate(
            Optional.of(context), Optional::isPresent, at -> at.get().getParent())
        .flatMap(at -> at.get().getElement().stream())
        .flatMap(SpringParameters::extensions)
        .filter(type -> type.getName().equals(EXTENSION))
        .findFirst();
  }

  private static Stream<Class<?>> extensions(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, ExtendWith.class).stream()
        .flatMap(annotation -> Stream.of(annotation.value()));
  }

  private static boolean isAutowired(ParameterContext parameter) {
    return Stream.of(parameter.getParameter(), parameter.getDeclaringExecutable())
        .flatMap(element -> Stream.of(element.getAnnotations()))
        .anyMatch(annotation -> annotation.annotationType().getSimpleName().equals("Autowired"));
  }
}
