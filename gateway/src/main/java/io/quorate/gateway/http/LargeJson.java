package io.quorate.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.MessagePart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts the parts of a large message to one JSON text. Pure. Not thread-safe. */
final class LargeJson {
  /** An object that has not ended. */
  private static final class Level {
    /** The field that was written last. */
    private @Nullable FieldDescriptor field;
  }

  private final Deque<Level> levels = new ArrayDeque<>();

  /** Returns a source of the message's text between two texts, which reads a part at each call. */
  static Supplier<ByteString> parts(LargeMessage message, String before, String after) {
    LargeJson json = new LargeJson();
    return () -> {
      String start = json.levels.isEmpty() ? before : "";
      List<MessagePart> parts = message.next();
      boolean last = !message.hasNext();
      return ByteString.copyFromUtf8(start + json.text(parts, last) + (last ? after : ""));
    };
  }

  /**
   * Returns the next part of the text.
   *
   * @param last whether the message ends with these parts
   */
  String text(List<MessagePart> parts, boolean last) {
    StringBuilder text = new StringBuilder();
    if (levels.isEmpty()) {
      beginObject(text);
    }
    for (MessagePart part : parts) {
      if (part instanceof MessagePart.Fields fields) {
        Message message = fields.decode();
        message.getAllFields().forEach((field, value) -> {
          beginValue(field, text);
          appendValue(message.newBuilderForType().setField(field, value).build(), field, text);
        });
      } else if (part instanceof MessagePart.Begin begin) {
        beginValue(begin.field(), text);
        beginObject(text);
      } else {
        endObject(text);
      }
    }
    if (last) {
      endObject(text);
    }
    return text.toString();
  }

  private void beginObject(StringBuilder text) {
    levels.push(new Level());
    text.append('{');
  }

  /** Writes the name of a field, or continues its list. */
  private void beginValue(FieldDescriptor field, StringBuilder text) {
    Level level = levels.element();
    FieldDescriptor before = level.field;
    level.field = field;
    if (field.equals(before)) {
      text.append(',');
      return;
    }
    if (before != null) {
      text.append(before.isRepeated() ? "]," : ",");
    }
    text.append('"').append(field.getName()).append(field.isRepeated() ? "\":[" : "\":");
  }

  /** Writes the value of the only field of a message; of a list, only its elements. */
  private static void appendValue(Message message, FieldDescriptor field, StringBuilder text) {
    String object = JsonCall.print(message);
    int brackets = field.isRepeated() ? 1 : 0;
    text.append(object, object.indexOf(':') + 1 + brackets, object.length() - 1 - brackets);
  }

  private void endObject(StringBuilder text) {
    FieldDescriptor last = levels.pop().field;
    text.append(last != null && last.isRepeated() ? "]}" : "}");
  }
}
