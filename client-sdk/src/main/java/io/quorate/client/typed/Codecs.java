package io.quorate.client.typed;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** Codecs for common types. See also {@link JacksonCodec}. */
public final class Codecs {
  public static final Codec<Bytes> BYTES =
      Codec.of(bytes -> Objects.requireNonNull(bytes, "null cannot be stored"), bytes -> bytes);

  /**
   * UTF-8. Keys are ordered by code point. Refuses invalid text instead of replacing characters.
   */
  public static final Codec<String> STRING = Codec.of(Utf8::encode, Utf8::decode);

  /**
   * Decimal text, as {@code add}, {@code min} and {@code max} use it. As keys, 10 is before 9: use
   * {@link #ORDERED_LONG}.
   */
  public static final Codec<Long> LONG = Codec.of(
      NumberChange::format,
      bytes -> NumberChange.parse(bytes)
          .orElseThrow(
              () -> new IllegalArgumentException("the bytes are no decimal number of 64 bits")));

  /** Decimal text. As keys, 10.0 is before 9.0: use {@link #TUPLE}. */
  public static final Codec<Double> DOUBLE =
      Codec.of(number -> Bytes.utf8(number.toString()), bytes -> Double.valueOf(bytes.toUtf8()));

  /** A tuple of one number. Keys are in numerical order. */
  public static final Codec<Long> ORDERED_LONG =
      Codec.of(number -> Tuple.of(number).pack(), bytes -> Tuple.unpack(bytes).getLong(0));

  /** The usual text of 36 characters. */
  public static final Codec<UUID> UUID =
      Codec.of(id -> Bytes.utf8(id.toString()), bytes -> java.util.UUID.fromString(bytes.toUtf8()));

  /** Keys are in the order of the tuples. */
  public static final Codec<Tuple> TUPLE = new Codec<>() {
    @Override
    public Bytes encode(Tuple tuple) {
      return tuple.pack();
    }

    @Override
    public Tuple decode(Bytes bytes) {
      return Tuple.unpack(bytes);
    }

    @Override
    public KeyRange startingWith(Tuple tuple) {
      return new Subspace(tuple.pack()).range();
    }

    @Override
    public KeyRange withPrefix(Tuple tuple) {
      Object last = tuple.size() == 0 ? null : tuple.elements().get(tuple.size() - 1);
      if (!(last instanceof String || last instanceof Bytes)) {
        throw new IllegalArgumentException(
            "a prefix must end with a string or with bytes: " + tuple);
      }
      // The last byte ends the string.
      return KeyRange.prefix(tuple.pack().slice(0, tuple.pack().length() - 1));
    }
  };

  private Codecs() {}

  /**
   * Returns the codec of a protobuf message, for example {@code protobuf(Order.parser())}. For
   * values.
   */
  public static <M extends MessageLite> Codec<M> protobuf(Parser<M> parser) {
    Function<Bytes, M> decoder = bytes -> {
      try {
        return parser.parseFrom(bytes.toByteString());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalArgumentException(
            "the bytes are no such protobuf message: " + e.getMessage(), e);
      }
    };
    return Codec.of(
        message -> {
          Bytes bytes = Bytes.wrap(message.toByteArray());
          // A message may lack required fields, or be nested deeper than the parser allows.
          var _ = decoder.apply(bytes);
          return bytes;
        },
        decoder);
  }
}
