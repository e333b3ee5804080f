package io.quorate.model;

import io.quorate.api.Api;
import io.quorate.proto.NumberUpdate;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A change of a 64-bit number that is stored as decimal text, such as {@code -17}. Pure.
 *
 * @param operand also the result for a key that does not exist
 */
@Api
public record NumberChange(Kind kind, long operand) {
  /** Length of {@link Long#MIN_VALUE} as text. */
  private static final int TEXT_MAX = 20;

  /** The function of the stored number and the operand. */
  public enum Kind {
    ADD,
    MIN,
    MAX
  }

  /**
   * Returns the new number.
   *
   * @param stored value of the key; empty if it does not exist
   * @return empty if the value is no number, or the sum needs more than 64 bits
   */
  public OptionalLong applyTo(Optional<Bytes> stored) {
    if (stored.isEmpty()) {
      return OptionalLong.of(operand);
    }
    OptionalLong number = parse(stored.get());
    return number.isEmpty() ? number : applyTo(number.getAsLong());
  }

  /** Returns the new number; empty if the sum needs more than 64 bits. */
  public OptionalLong applyTo(long number) {
    return switch (kind) {
      case ADD -> {
        long sum = number + operand;
        yield ((number ^ sum) & (operand ^ sum)) < 0 ? OptionalLong.empty() : OptionalLong.of(sum);
      }
      case MIN -> OptionalLong.of(Math.min(number, operand));
      case MAX -> OptionalLong.of(Math.max(number, operand));
    };
  }

  /** Returns the refusal for a key on which {@link #applyTo(Optional)} has no result. */
  public Refusal refusal(Bytes key, Bytes stored) {
    return Refusal.newBuilder()
        .setCode(RefusalCode.NOT_A_NUMBER)
        .setMessage(
            parse(stored).isEmpty()
                ? "quorate: the value of key " + key + " is no decimal number of 64 bits"
                : "quorate: the sum at key " + key + " needs more than 64 bits")
        .build();
  }

  /** Returns the number in a value; empty if it is none. */
  public static OptionalLong parse(Bytes value) {
    if (value.length() > TEXT_MAX) {
      return OptionalLong.empty();
    }
    try {
      // ASCII only: the digits of other scripts depend on the JVM's version of Unicode.
      return OptionalLong.of(
          Long.parseLong(new String(value.unsafeArray(), StandardCharsets.US_ASCII)));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** Returns the value that holds a number. */
  public static Bytes format(long number) {
    return Bytes.utf8(Long.toString(number));
  }

  /** Converts a message; empty if this version does not know its kind. */
  public static Optional<NumberChange> of(NumberUpdate message) {
    return switch (message.getKindCase()) {
      case ADD -> Optional.of(new NumberChange(Kind.ADD, message.getAdd()));
      case MIN -> Optional.of(new NumberChange(Kind.MIN, message.getMin()));
      case MAX -> Optional.of(new NumberChange(Kind.MAX, message.getMax()));
      case KIND_NOT_SET -> Optional.empty();
    };
  }

  public NumberUpdate message() {
    NumberUpdate.Builder message = NumberUpdate.newBuilder();
    return switch (kind) {
      case ADD -> message.setAdd(operand).build();
      case MIN -> message.setMin(operand).build();
      case MAX -> message.setMax(operand).build();
    };
  }
}
