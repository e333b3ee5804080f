package io.quorate.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Marks a test class that starts servers as processes. Their cold JVMs need all processors of a
 * small machine: beside other classes they miss their deadlines, and make those lose their leaders.
 * So such classes run alone, after the others.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Isolated
public @interface StartsProcesses {}
