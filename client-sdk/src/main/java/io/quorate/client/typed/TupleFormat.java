package io.quorate.client.typed;

import io.quorate.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Encodes tuples with the type codes of FoundationDB (design/tuple.md). Stateless. */
final class TupleFormat {
  private static final int NULL = 0x00;
  private static final int BYTES = 0x01;
  private static final int STRING = 0x02;
  private static final int NESTED = 0x05;

  /**
   * The code of an integer is this one plus its length in bytes, or minus its length if it is
   * negative.
   */
  private static final int ZERO = 0x14;

  private static final int DOUBLE = 0x21;
  private static final int FALSE = 0x26;
  private static final int TRUE = 0x27;
  private static final int UUID_CODE = 0x30;

  /** Follows a zero byte that ends nothing. No element starts with it. */
  static final int ESCAPE = 0xFF;

  private static final int DEPTH_MAX = 64;

  private TupleFormat() {}

  static Bytes pack(List<@Nullable Object> elements) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    elements.forEach(element -> write(out, element, 0));
    return Bytes.wrap(out.toByteArray());
  }

  private static void write(ByteArrayOutputStream out, @Nullable Object element, int depth) {
    switch (element) {
      case Bytes bytes -> writeEscaped(out, BYTES, bytes);
      case String text -> writeEscaped(out, STRING, Utf8.encode(text));
      case Tuple nested -> {
        requireDepth(depth);
        out.write(NESTED);
        nested.elements().forEach(inner -> write(out, inner, depth + 1));
        out.write(NULL);
      }
      case Long number -> {
        // Negative numbers are in one's complement. The magnitude of the least one is right as an
        // unsigned number.
        int length =
            (Long.SIZE + 7 - Long.numberOfLeadingZeros(number < 0 ? -number : number)) / Byte.SIZE;
        out.write(number < 0 ? ZERO - length : ZERO + length);
        writeBits(out, number < 0 ? number - 1 : number, length);
      }
      case Double number -> {
        long bits = Double.doubleToLongBits(number);
        out.write(DOUBLE);
        writeBits(out, bits < 0 ? ~bits : bits ^ Long.MIN_VALUE, Long.BYTES);
      }
      case Boolean flag -> out.write(flag ? TRUE : FALSE);
      case UUID id -> {
        out.write(UUID_CODE);
        writeBits(out, id.getMostSignificantBits(), Long.BYTES);
        writeBits(out, id.getLeastSignificantBits(), Long.BYTES);
      }
      case null -> {
        out.write(NULL);
        if (depth > 0) {
          out.write(ESCAPE);
        }
      }
      default ->
        throw new IllegalArgumentException(
            "a tuple cannot hold a " + element.getClass().getName());
    }
  }

  private static void requireDepth(int depth) {
    if (depth >= DEPTH_MAX) {
      throw new IllegalArgumentException("tuples can be nested at most " + DEPTH_MAX + " times");
    }
  }

  private static void writeEscaped(ByteArrayOutputStream out, int code, Bytes bytes) {
    out.write(code);
    for (byte each : bytes.unsafeArray()) {
      out.write(each);
      if (each == NULL) {
        out.write(ESCAPE);
      }
    }
    out.write(NULL);
  }

  private static void writeBits(ByteArrayOutputStream out, long bits, int length) {
    for (int i = length - 1; i >= 0; i--) {
      out.write((int) (bits >>> (Byte.SIZE * i)));
    }
  }

  static Tuple unpack(Bytes bytes) {
    ByteBuffer in = bytes.asReadOnlyBuffer();
    List<@Nullable Object> elements = new ArrayList<>();
    try {
      while (in.hasRemaining()) {
        elements.add(read(in, 0));
      }
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the bytes are no tuple: they end inside an element", e);
    }
    Tuple tuple = new Tuple(elements);
    if (!tuple.pack().equals(bytes)) {
      throw new IllegalArgumentException(
          "the bytes are no tuple: a number is too large or not in its shortest form");
    }
    return tuple;
  }

  private static @Nullable Object read(ByteBuffer in, int depth) {
    int code = Byte.toUnsignedInt(in.get());
    int length = Math.abs(code - ZERO);
    if (length <= Long.BYTES) {
      return code < ZERO ? readBits(in, -1, length) + 1 : readBits(in, 0, length);
    }
    return switch (code) {
      case NULL -> null;
      case BYTES -> readEscaped(in);
      case STRING -> Utf8.decode(readEscaped(in));
      case NESTED -> readNested(in, depth);
      case DOUBLE -> {
        long bits = in.getLong();
        yield Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
      }
      case FALSE, TRUE -> code == TRUE;
      case UUID_CODE -> new UUID(in.getLong(), in.getLong());
      default ->
        throw new IllegalArgumentException("the bytes are no tuple: unknown type code " + code);
    };
  }

  private static long readBits(ByteBuffer in, long high, int length) {
    long bits = high;
    for (int i = 0; i < length; i++) {
      bits = (bits << Byte.SIZE) | Byte.toUnsignedLong(in.get());
    }
    return bits;
  }

  private static Bytes readEscaped(ByteBuffer in) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte each = in.get(); each != NULL || skipEscape(in); each = in.get()) {
      out.write(each);
    }
    return Bytes.wrap(out.toByteArray());
  }

  private static Tuple readNested(ByteBuffer in, int depth) {
    requireDepth(depth);
    List<@Nullable Object> elements = new ArrayList<>();
    for (Object each = read(in, depth + 1);
        each != null || skipEscape(in);
        each = read(in, depth + 1)) {
      elements.add(each);
    }
    return new Tuple(elements);
  }

  private static boolean skipEscape(ByteBuffer in) {
    boolean escape = in.hasRemaining() && in.get(in.position()) == (byte) ESCAPE;
    if (escape) {
      in.get();
    }
    return escape;
  }
}
