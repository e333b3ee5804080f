package io.quorate.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.AnnotationConsumer;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test with each of n fixed values of {@code long seed}, so that builds of the same sources
 * have the same result. {@code -Dseed=S} repeats only seed S. {@code -Dseeds=N} is for long runs: N
 * fixed seeds and one random seed. With {@code -Dseeds.from=M}, only the N seeds from M on are
 * used, so that a long run can be divided. A {@link SeedBase} moves all seeds but S, and leaves out
 * the random one.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "seed {0}")
@ArgumentsSource(Seeds.Source.class)
public @interface Seeds {
  int value() default 100;

  /** Provides the seeds. */
  final class Source implements ArgumentsProvider, AnnotationConsumer<Seeds> {
    private int fixed;

    @Override
    public void accept(Seeds seeds) {
      fixed = seeds.value();
    }

    @Override
    public Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      Long replay = Long.getLong("seed");
      return (replay == null ? seeds().map(SeedBase::plus) : LongStream.of(replay))
          .mapToObj(Arguments::of);
    }

    private LongStream seeds() {
      Integer many = Integer.getInteger("seeds");
      Long from = Long.getLong("seeds.from");
      if (many == null) {
        return LongStream.rangeClosed(1, fixed);
      }
      return from == null && !SeedBase.isSet()
          ? LongStream.concat(LongStream.rangeClosed(1, many), LongStream.of(System.nanoTime()))
          : LongStream.iterate(from == null ? 1 : from, seed -> seed + 1).limit(many);
    }
  }
}
