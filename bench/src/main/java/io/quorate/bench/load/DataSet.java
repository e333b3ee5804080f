package io.quorate.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Option;
import site.ycsb.generator.ScrambledZipfianGenerator;

/** The keys and values of a run. Filled in by picocli. Thread-safe afterwards. */
public final class DataSet {
  /** Longer than the part of a key that prefix filters see. */
  private static final String LONG_PREFIX =
      "/registry/pods/production-eu-west/checkout-service-7d9f8b6c54-";

  @Option(
      names = "--keys",
      defaultValue = "100000",
      description = "Number of keys (default ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--value-bytes",
      defaultValue = "256",
      description = "Value size (default ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--long-keys",
      description =
          "Keys of about 85 bytes with a common prefix, like those of Kubernetes, instead of 23.")
  private boolean longKeys;

  public int keys() {
    return keys;
  }

  public byte[] key(int number) {
    return ((longKeys ? LONG_PREFIX : "") + LoadCommand.keyText(number))
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns a value that cannot be compressed. It starts with the number of its key, if it is long
   * enough.
   */
  public byte[] value(int number, SplittableRandom random) {
    byte[] bytes = new byte[valueBytes];
    random.nextBytes(bytes);
    return valueBytes < Integer.BYTES
        ? bytes
        : ByteBuffer.wrap(bytes).putInt(number).array();
  }

  /** Returns whether the value was written for the key with this number. */
  boolean isValueOf(int number, byte[] value) {
    return value.length == valueBytes
        && (valueBytes < Integer.BYTES || ByteBuffer.wrap(value).getInt() == number);
  }

  /**
   * Returns a function that draws numbers of keys: uniformly, or with YCSB's zipfian distribution.
   */
  ToIntFunction<SplittableRandom> distribution(boolean zipfian) {
    if (!zipfian) {
      return random -> random.nextInt(keys);
    }
    ScrambledZipfianGenerator numbers = new ScrambledZipfianGenerator(keys);
    return _ -> numbers.nextValue().intValue();
  }
}
