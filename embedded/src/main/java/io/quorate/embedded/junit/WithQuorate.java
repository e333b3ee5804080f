package io.quorate.embedded.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the tests of a class against one embedded cluster. It is started before the first test and
 * closed after the last one. {@code @Nested} classes share it, unless they have this annotation
 * themselves. Test methods and constructors may have parameters of type {@code EmbeddedCluster} or
 * {@code QuorateClient}. With the Spring Boot starter, the test's application context uses this
 * cluster.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(EmbeddedClusterExtension.class)
public @interface WithQuorate {
  /** Number of stores. */
  int stores() default 1;

  /** Number of placement drivers apart from the stores: 1, 3 or 5. With 0, servers run both. */
  int pds() default 0;

  /** Keys at which the first regions are split. */
  String[] splitKeys() default {};

  /**
   * Namespace that is created for the parameters of type {@code QuorateClient}; empty: they use
   * {@code default}.
   */
  String namespace() default "";
}
