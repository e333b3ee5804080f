package io.quorate.client.typed;

import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A list of elements whose encoding keeps their order: tuples compare element by element, and a
 * tuple comes before its extensions. The encoding is that of FoundationDB's tuple layer. Immutable.
 *
 * <p>Elements are null, {@link Bytes}, {@link String}, tuples, integers of up to 64 bits,
 * {@link Double}, {@link Boolean} and {@link UUID}. Elements of different types have this order.
 * Smaller integer types become {@link Long}.
 */
public final class Tuple implements Comparable<Tuple> {
  private final List<@Nullable Object> elements;
  private final Bytes packed;

  Tuple(List<@Nullable Object> elements) {
    this.elements = Collections.unmodifiableList(elements);
    this.packed = TupleFormat.pack(elements);
  }

  /**
   * Returns the tuple of these elements.
   *
   * @throws IllegalArgumentException if an element has another type
   */
  public static Tuple of(@Nullable Object... elements) {
    List<@Nullable Object> all = new ArrayList<>(elements.length);
    for (Object element : elements) {
      if (element instanceof Integer || element instanceof Short || element instanceof Byte) {
        all.add(((Number) element).longValue());
      } else {
        all.add(element instanceof byte[] bytes ? Bytes.copyOf(bytes) : element);
      }
    }
    return new Tuple(all);
  }

  /**
   * Decodes the result of {@link #pack}.
   *
   * @throws IllegalArgumentException if the bytes are no tuple
   */
  public static Tuple unpack(Bytes bytes) {
    return TupleFormat.unpack(bytes);
  }

  public Bytes pack() {
    return packed;
  }

  public int size() {
    return elements.size();
  }

  public List<@Nullable Object> elements() {
    return elements;
  }

  /**
   * Returns an element.
   *
   * @throws IllegalArgumentException if the element is null or has another type
   */
  public <T> T get(int index, Class<T> type) {
    Object element = elements.get(index);
    if (element == null || !type.isInstance(element)) {
      throw new IllegalArgumentException(
          "element " + index + " of " + this + " is no " + type.getSimpleName());
    }
    return type.cast(element);
  }

  public String getString(int index) {
    return get(index, String.class);
  }

  public long getLong(int index) {
    return get(index, Long.class);
  }

  @Override
  public int compareTo(Tuple other) {
    return packed.compareTo(other.packed);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Tuple tuple && packed.equals(tuple.packed);
  }

  @Override
  public int hashCode() {
    return packed.hashCode();
  }

  @Override
  public String toString() {
    return elements.stream().map(String::valueOf).collect(Collectors.joining(", ", "(", ")"));
  }
}
