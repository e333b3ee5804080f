package io.quorate.client.typed;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.function.Function;

/**
 * Converts keys or values to bytes and back. Implementations must be thread-safe. Ranges follow the
 * order of the bytes. {@link Codecs} has the usual ones.
 */
public interface Codec<T> {
  /**
   * Returns the stored form of a value.
   *
   * @throws IllegalArgumentException if the value cannot be encoded without loss, or not be decoded
   *     again
   */
  Bytes encode(T value);

  /**
   * Returns the value of a stored form.
   *
   * @throws IllegalArgumentException if the bytes are no value of this codec
   */
  T decode(Bytes bytes);

  /** Returns the range of the encoded keys that start with this key, including itself. */
  default KeyRange startingWith(T key) {
    return KeyRange.prefix(encode(key));
  }

  /**
   * Returns the range of the encoded keys that continue the last part of this key. It differs from
   * {@link #startingWith} only for keys of several parts.
   */
  default KeyRange withPrefix(T key) {
    return startingWith(key);
  }

  /** Creates a codec from two functions. */
  static <T> Codec<T> of(Function<? super T, Bytes> encoder, Function<Bytes, ? extends T> decoder) {
    return new Codec<>() {
      @Override
      public Bytes encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(Bytes bytes) {
        return decoder.apply(bytes);
      }
    };
  }
}
