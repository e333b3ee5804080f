package io.quorate.client.typed;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.quorate.model.Bytes;
import java.io.IOException;

/**
 * Stores values as JSON. It reads what it has written, and refuses a value that would make later
 * reads fail. The application must have Jackson 2 ({@code jackson-databind}).
 */
public final class JacksonCodec<T> implements Codec<T> {
  private final ObjectReader reader;
  private final ObjectWriter writer;

  private JacksonCodec(ObjectMapper mapper, JavaType type) {
    this.reader = mapper.readerFor(type);
    this.writer = mapper.writerFor(type);
  }

  public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
    return new JacksonCodec<>(mapper, mapper.constructType(type));
  }

  /** Returns the codec of a generic type. */
  public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
    return new JacksonCodec<>(mapper, mapper.constructType(type));
  }

  @Override
  public Bytes encode(T value) {
    try {
      Bytes json = Bytes.wrap(writer.writeValueAsBytes(value));
      decode(json);
      return json;
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the value cannot be written as JSON and read again: " + e.getMessage(), e);
    }
  }

  @Override
  public T decode(Bytes bytes) {
    try {
      T value = reader.readValue(bytes.unsafeArray());
      if (value == null) {
        throw new IllegalArgumentException("the JSON is null");
      }
      return value;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the bytes are no JSON of this type: " + e.getMessage(), e);
    }
  }
}
