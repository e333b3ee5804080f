package io.quorate.testing;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A value of a stored format for {@link Golden}. Give all its fields different values, so that a
 * swap of two is noticed.
 */
public record GoldenSample(
    String name, Object value, Supplier<byte[]> writer, Optional<Function<byte[], ?>> reader) {
  public static <T> GoldenSample of(
      String name, T value, Function<T, byte[]> writer, Function<byte[], ?> reader) {
    return new GoldenSample(name, value, () -> writer.apply(value), Optional.of(reader));
  }

  /** Returns a sample without a reader of its own, such as a key that is only searched for. */
  public static GoldenSample written(String name, Supplier<byte[]> writer) {
    return new GoldenSample(name, name, writer, Optional.empty());
  }

  /** Returns the line of a golden file, as this build writes it. */
  public String line() {
    return name + " " + HexFormat.of().formatHex(writer.get());
  }
}
