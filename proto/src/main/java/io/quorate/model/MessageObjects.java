package io.quorate.model;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.quorate.api.Internal;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Counts the objects that parsing a protobuf message would create, without creating them. Two bytes
 * can stand for an object of a hundred. Pure.
 *
 * @hidden
 */
@Internal
public final class MessageObjects {
  /** The parser's own limit. */
  private static final int DEPTH_MAX = 100;

  /** A packed number of one byte takes eight, and an object takes some dozens. */
  private static final int PACKED_BYTES_PER_OBJECT = 8;

  private MessageObjects() {}

  /**
   * Returns the number of objects, or any number above the limit if there are more.
   *
   * @throws IOException if the bytes are no message
   */
  public static long count(byte[] message, Descriptor type, long limit) throws IOException {
    return count(CodedInputStream.newInstance(message), type, limit, 0);
  }

  /** @param type null for a group, which no message of the product has */
  private static long count(CodedInputStream in, @Nullable Descriptor type, long limit, int depth)
      throws IOException {
    if (depth > DEPTH_MAX) {
      throw new InvalidProtocolBufferException("the message has too many levels");
    }
    long objects = 0;
    for (int tag = in.readTag(); tag != 0 && objects <= limit; tag = in.readTag()) {
      int wireType = WireFormat.getTagWireType(tag);
      FieldDescriptor field =
          type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (wireType == WireFormat.WIRETYPE_END_GROUP) {
        break;
      } else if (wireType == WireFormat.WIRETYPE_START_GROUP) {
        objects += 1 + count(in, null, limit - objects, depth + 1);
      } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        objects += countInside(in, field, limit - objects, depth);
      } else {
        // The parser keeps a field that it does not expect.
        objects +=
            field == null || field.isRepeated() || field.getLiteType().getWireType() != wireType
                ? 1
                : 0;
        in.skipField(tag);
      }
    }
    return objects;
  }

  private static long countInside(CodedInputStream in, FieldDescriptor field, long limit, int depth)
      throws IOException {
    int length = in.readRawVarint32();
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      in.skipRawBytes(length);
      return field.isPackable()
          ? 1 + length / PACKED_BYTES_PER_OBJECT
          : field.isRepeated()
                  || field.getLiteType().getWireType() != WireFormat.WIRETYPE_LENGTH_DELIMITED
              ? 1
              : 0;
    }
    int outer = in.pushLimit(length);
    long objects = count(in, field.getMessageType(), limit, depth + 1);
    in.skipRawBytes(in.getBytesUntilLimit());
    in.popLimit(outer);
    return 1 + objects;
  }
}
