package io.quorate.cli.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations such as {@code 300ms} and {@code 1m30s}, and sizes such as {@code 64MiB} and
 * {@code 2GB}. Pure.
 */
public final class Quantities {
  private static final Pattern NUMBER_AND_UNIT =
      Pattern.compile("(\\d{1,15}(?:\\.\\d{1,2})?)\\s*([A-Za-z]*)\\s*");
  private static final Map<String, Long> MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  /**
   * All units are powers of 1024, as in the JVM's and TiKV's options. The launcher has the same
   * rule.
   */
  private static final Pattern SIZE_UNIT = Pattern.compile("b?|([kmgt])i?b?");

  private Quantities() {}

  public static Duration duration(String text) {
    return Duration.ofMillis(millis(text.strip())
        .orElseThrow(() -> new TypeConversionException(
            "'" + text + "' is not a duration: use a value such as 300ms, 5s or 1m30s")));
  }

  /** Formats a duration in seconds or milliseconds. */
  public static String withOneUnit(Duration duration) {
    return duration.toMillisPart() == 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
  }

  /** Adds up parts whose units descend. */
  private static Optional<Long> millis(String text) {
    Matcher part = NUMBER_AND_UNIT.matcher(text);
    BigDecimal sum = BigDecimal.ZERO;
    long previousUnit = Long.MAX_VALUE;
    while (part.lookingAt()) {
      Long unit = MILLIS.get(part.group(2).toLowerCase(Locale.ROOT));
      if (unit == null || unit >= previousUnit) {
        break;
      }
      previousUnit = unit;
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      if (part.end() == text.length()) {
        return whole(sum);
      }
      part.region(part.end(), text.length());
    }
    return Optional.empty();
  }

  public static long bytes(String text) {
    Matcher parts = NUMBER_AND_UNIT.matcher(text.strip());
    Optional<Long> bytes = Optional.empty();
    if (parts.matches()) {
      Matcher unit = SIZE_UNIT.matcher(parts.group(2).toLowerCase(Locale.ROOT));
      if (unit.matches()) {
        int power = unit.group(1) == null ? 0 : "kmgt".indexOf(unit.group(1)) + 1;
        BigDecimal exact =
            new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(1L << (10 * power)));
        bytes = whole(power == 0 ? exact : exact.setScale(0, RoundingMode.DOWN));
      }
    }
    return bytes.orElseThrow(() -> new TypeConversionException(
        "'" + text + "' is not a size: use a value such as 512KiB, 64MiB or 1GiB"));
  }

  private static Optional<Long> whole(BigDecimal number) {
    try {
      return Optional.of(number.longValueExact());
    } catch (ArithmeticException fractionOrOverflow) {
      return Optional.empty();
    }
  }

  /** Converts a number of seconds, or a duration of whole seconds. */
  public static final class Seconds implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.matches("[-+]?\\d{1,18}")) {
        return Long.valueOf(text);
      }
      return millis(text.strip())
          .filter(millis -> millis % 1000 == 0)
          .map(millis -> millis / 1000)
          .orElseThrow(() -> new TypeConversionException("'" + text
              + "' is not a whole number of seconds: use a value such as 30, 30s or 5m"));
    }
  }

  /** Converts the value of a size option. */
  public static final class Size implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return bytes(text);
    }
  }
}
