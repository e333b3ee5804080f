package io.quorate.gateway.http;

import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one request from JSON by the rules of etcd's gateway, which are those of Go's protojson.
 * Java's {@code JsonFormat} has other rules: it reads a number as base64, and can ignore unknown
 * fields only together with unknown names of enum values. Not thread-safe.
 *
 * <p>Two rules are those of etcd 3.4. An unknown name of an enum value is refused, since a misspelt
 * condition would run the wrong branch of a transaction. Base64 may have line ends anywhere.
 */
final class JsonMessageReader {
  /** The limit of protobuf's binary parser. */
  private static final int DEPTH_MAX = 100;

  /** Maximum length of a text that an error message repeats. */
  private static final int QUOTED_MAX = 200;

  /** The limits on the lengths keep the conversion fast. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9][0-9]{0,99})(\\.[0-9]{1,100})?([eE][+-]?[0-9]{1,3})?");

  /** A scalar, or the bracket that starts another value. */
  private record Token(JsonToken kind, String text) {
    @Override
    public String toString() {
      return kind == JsonToken.STRING
          ? new JsonPrimitive(shortened(text)).toString()
          : shortened(text);
    }
  }

  private final JsonReader json;

  private JsonMessageReader(Reader text) {
    json = new JsonReader(text);
    json.setStrictness(Strictness.STRICT);
  }

  /**
   * Reads a message of the prototype's type.
   *
   * @throws IllegalArgumentException with a message for the client
   */
  static Message read(Reader text, Message prototype) {
    JsonMessageReader reader = new JsonMessageReader(text);
    try {
      return reader.message(prototype.newBuilderForType(), DEPTH_MAX);
    } catch (EOFException e) {
      throw new IllegalArgumentException("unexpected EOF", e);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("invalid JSON: the text is not UTF-8", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("invalid JSON at " + shortened(reader.json.getPath()), e);
    }
  }

  private Message message(Message.Builder message, int depth) throws IOException {
    expect(JsonToken.BEGIN_OBJECT);
    if (depth == 0) {
      throw new IllegalArgumentException("exceeded max recursion depth");
    }
    json.beginObject();
    BitSet seen = new BitSet();
    while (json.hasNext()) {
      String name = json.nextName();
      FieldDescriptor field = field(message.getDescriptorForType(), name);
      if (field == null) {
        json.skipValue();
      } else if (seen.get(field.getIndex())) {
        throw new IllegalArgumentException("duplicate field \"" + name + "\"");
      } else {
        seen.set(field.getIndex());
        readField(message, field, name, depth);
      }
    }
    json.endObject();
    return message.build();
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private void readField(Message.Builder message, FieldDescriptor field, String name, int depth)
      throws IOException {
    OneofDescriptor oneof = field.getContainingOneof();
    if (json.peek() == JsonToken.NULL) {
      json.nextNull();
    } else if (field.isRepeated()) {
      expect(JsonToken.BEGIN_ARRAY);
      json.beginArray();
      while (json.hasNext()) {
        message.addRepeatedField(field, value(message, field, depth));
      }
      json.endArray();
    } else if (oneof != null && message.hasOneof(oneof)) {
      throw new IllegalArgumentException(
          "error parsing \"" + name + "\", oneof " + oneof.getFullName() + " is already set");
    } else {
      message.setField(field, value(message, field, depth));
    }
  }

  private void expect(JsonToken kind) throws IOException {
    if (json.peek() != kind) {
      throw new IllegalArgumentException("unexpected token " + token());
    }
  }

  private Token token() throws IOException {
    JsonToken kind = json.peek();
    return new Token(
        kind,
        switch (kind) {
          case STRING, NUMBER -> json.nextString();
          case BOOLEAN -> String.valueOf(json.nextBoolean());
          case BEGIN_ARRAY -> "[";
          case BEGIN_OBJECT -> "{";
          default -> "null";
        });
  }

  private Object value(Message.Builder parent, FieldDescriptor field, int depth)
      throws IOException {
    if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      return message(parent.newBuilderForField(field), depth - 1);
    }
    Token token = token();
    return scalar(field, token).orElseThrow(() -> invalid(field, token));
  }

  private static Optional<?> scalar(FieldDescriptor field, Token token) {
    Optional<String> string =
        Optional.of(token.text()).filter(any -> token.kind() == JsonToken.STRING);
    return switch (field.getType()) {
      case BOOL ->
        Optional.of(token.text().equals("true")).filter(any -> token.kind() == JsonToken.BOOLEAN);
      case STRING -> string.filter(StandardCharsets.UTF_8.newEncoder()::canEncode);
      case BYTES -> string.flatMap(JsonMessageReader::base64).map(UnsafeByteOperations::unsafeWrap);
      case INT64 ->
        integer(token).filter(value -> value.bitLength() < Long.SIZE).map(BigInteger::longValue);
      case UINT64 ->
        integer(token)
            .filter(value -> value.signum() >= 0 && value.bitLength() <= Long.SIZE)
            .map(BigInteger::longValue);
      case ENUM -> enumValue(field.getEnumType(), token);
      default -> throw new IllegalStateException(field.getFullName() + " has an unsupported type");
    };
  }

  /** Accepts both alphabets, with or without padding. */
  private static Optional<byte[]> base64(String text) {
    String digits = text.replace("\n", "").replace("\r", "");
    boolean isUrlSafe = digits.indexOf('-') >= 0 || digits.indexOf('_') >= 0;
    try {
      return Optional.of((isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(digits));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Accepts every notation of a whole number, also inside a string. */
  private static Optional<BigInteger> integer(Token token) {
    return Optional.of(token.text())
        .filter(NUMBER.asMatchPredicate())
        .map(text -> new BigDecimal(text).stripTrailingZeros())
        .filter(number -> number.scale() <= 0)
        .map(BigDecimal::toBigInteger);
  }

  /** An unknown number reaches the service, as it does by gRPC. */
  private static Optional<EnumValueDescriptor> enumValue(EnumDescriptor type, Token token) {
    if (token.kind() == JsonToken.STRING) {
      return type.getValues().stream()
          .filter(value -> value.getName().equals(token.text()))
          .findFirst();
    }
    return integer(token)
        .filter(number -> number.bitLength() < Integer.SIZE)
        .map(number -> type.findValueByNumberCreatingIfUnknown(number.intValue()));
  }

  private static IllegalArgumentException invalid(FieldDescriptor field, Token token) {
    String text = "invalid value for %s field %s: %s"
        .formatted(field.getType().name().toLowerCase(Locale.ROOT), field.getJsonName(), token);
    if (field.getType() == FieldDescriptor.Type.ENUM && token.kind() == JsonToken.STRING) {
      text += field.getEnumType().getValues().stream()
          .map(EnumValueDescriptor::getName)
          .collect(Collectors.joining(", ", "; use one of ", ""));
    }
    return new IllegalArgumentException(text);
  }

  private static String shortened(String text) {
    return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
  }
}
