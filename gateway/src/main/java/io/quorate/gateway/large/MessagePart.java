package io.quorate.gateway.large;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Part of a {@link LargeMessage}. The encodings of all parts, concatenated, are the message.
 * Immutable.
 */
public sealed interface MessagePart {
  ByteString encoded();

  /**
   * Complete fields of the message, or of the nested message that has begun last.
   *
   * @param prototype a message of the type that has these fields
   */
  record Fields(Message prototype, ByteString encoded) implements MessagePart {
    /** Returns a message with only these fields. */
    public Message decode() {
      try {
        return prototype.getParserForType().parseFrom(encoded);
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a part of a large response cannot be decoded", e);
      }
    }
  }

  /** Start of a nested message with the given size. */
  record Begin(FieldDescriptor field, int size) implements MessagePart {
    @Override
    public ByteString encoded() {
      int tagBytes = CodedOutputStream.computeTagSize(field.getNumber());
      byte[] bytes = new byte[tagBytes + CodedOutputStream.computeUInt32SizeNoTag(size)];
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      try {
        out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(size);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return ByteString.copyFrom(bytes);
    }
  }

  /** End of the nested message that has begun last. */
  record End() implements MessagePart {
    @Override
    public ByteString encoded() {
      return ByteString.EMPTY;
    }
  }
}
