package io.quorate.cli.differential;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * One of the ways in which people write a request as JSON. Names, notations of numbers, alphabets,
 * padding, order, white space, nulls, defaults and unknown fields always vary with the seed.
 * Immutable.
 *
 * @param oddity occurs at most once
 */
record Spelling(long seed, Oddity oddity) {
  enum Oddity {
    NONE,
    LINE_ENDS,
    MISSPELT_ENUM,
    WRONG_VALUE,
    REPEATED_FIELD,
    MALFORMED,
    TRAILING_TEXT,
    NULL_BODY
  }

  List<String> write(List<Message> requests) {
    return new Writer(this).all(requests);
  }

  /** Returns whether the oddity finds a place in the requests. */
  boolean appliesTo(List<Message> requests) {
    Writer writer = new Writer(this);
    writer.all(requests);
    return writer.applied;
  }

  private static final class Writer {
    private final Random random;
    private final Oddity oddity;
    private boolean applied;

    Writer(Spelling spelling) {
      random = new Random(spelling.seed());
      oddity = spelling.oddity();
    }

    private String oneOf(String... texts) {
      return texts[random.nextInt(texts.length)];
    }

    private boolean applies(Oddity here, int oneIn) {
      boolean applies = oddity == here && !applied && random.nextInt(oneIn) == 0;
      applied |= applies;
      return applies;
    }

    List<String> all(List<Message> requests) {
      List<String> texts = new ArrayList<>();
      for (Message request : requests) {
        String text = message(request);
        if (applies(Oddity.MALFORMED, 1)) {
          String open = text.substring(0, text.length() - 1);
          text =
              oneOf(open, open + ",}", "{a:1}", "{'a':1}", "{/**/}", "{\"a\":01}", "{\"a\":TRUE}");
        } else if (applies(Oddity.TRAILING_TEXT, 1)) {
          text += oneOf("}", " x", ",");
        } else if (request.getAllFields().isEmpty() && applies(Oddity.NULL_BODY, 1)) {
          text = "null";
        }
        texts.add(text);
      }
      return texts;
    }

    private String message(Message message) {
      List<String> members = new ArrayList<>();
      for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
        boolean isSet =
            field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
        if (isSet || (!field.hasPresence() && random.nextInt(10) == 0)) {
          members.add(name(field) + field(field, message.getField(field)));
          if (applies(Oddity.REPEATED_FIELD, 2)) {
            members.add(name(field) + oneOf("null", field(field, message.getField(field))));
          }
        } else if (random.nextInt(15) == 0) {
          members.add(name(field) + "null");
        }
      }
      if (random.nextInt(6) == 0) {
        members.add(oneOf("\"Key\"", "\"range-end\"", "\"id\"", "\"\"", "\"é\\\"}\"") + ":"
            + oneOf("1", "null", "\"]\\\\\"", "[{},[1.5e3]]", "{\"key\":true}"));
      }
      Collections.shuffle(members, random);
      return "{" + String.join(oneOf(",", ", ", ",\r\n\t"), members) + "}";
    }

    private String name(FieldDescriptor field) {
      return '"' + oneOf(field.getName(), field.getJsonName()) + '"' + oneOf(":", " : ");
    }

    private String field(FieldDescriptor field, Object value) {
      if (!(value instanceof List<?> elements)) {
        return value(field, value);
      }
      if (applies(Oddity.WRONG_VALUE, 5)) {
        return oneOf("{}", "\"a\"", "[null]", "0");
      }
      List<String> texts = new ArrayList<>();
      elements.forEach(element -> texts.add(value(field, element)));
      return "[" + String.join(",", texts) + "]";
    }

    private String value(FieldDescriptor field, Object value) {
      if (applies(Oddity.WRONG_VALUE, 3)) {
        return wrong(field);
      }
      return switch (field.getType()) {
        case MESSAGE -> message((Message) value);
        case BYTES -> bytes((ByteString) value);
        case ENUM -> enumValue((EnumValueDescriptor) value);
        case INT64 -> number(value.toString());
        case UINT64 -> number(Long.toUnsignedString((Long) value));
        case STRING -> new JsonPrimitive((String) value).toString();
        default -> value.toString();
      };
    }

    private String wrong(FieldDescriptor field) {
      return switch (field.getType()) {
        case MESSAGE -> oneOf("\"a\"", "1", "[]", "true");
        case BYTES ->
          oneOf(
              "8080",
              "true",
              "[97]",
              "{}",
              "\"Y Q==\"",
              "\"YQ=\"",
              "\"a\"",
              "\"YQ==YQ==\"",
              "\"+_8=\"");
        case ENUM -> oneOf("true", "[]", "2147483648", "0.5");
        case INT64 ->
          oneOf("1.5", "\"\"", "true", "\" 1\"", "\"0x1\"", "\"+1\"", "[1]", "9223372036854775808");
        case UINT64 -> oneOf("-1", "18446744073709551616", "\"01\"", "1e30");
        case STRING -> oneOf("1", "true", "{}");
        default -> oneOf("\"true\"", "1", "\"\"");
      };
    }

    private String number(String digits) {
      String text = digits + oneOf("", "", "", "", ".0", "e0");
      return oneOf(text, '"' + text + '"');
    }

    private String bytes(ByteString value) {
      Base64.Encoder encoder =
          random.nextInt(4) == 0 ? Base64.getUrlEncoder() : Base64.getEncoder();
      String text = (random.nextInt(4) == 0 ? encoder.withoutPadding() : encoder)
          .encodeToString(value.toByteArray());
      if (applies(Oddity.LINE_ENDS, 1)) {
        String end = oneOf("\\n", "\\r\\n");
        return '"' + text.replaceAll(".{76}", "$0" + end.replace("\\", "\\\\")) + end + '"';
      }
      return '"' + (random.nextInt(4) == 0 ? text.replace("/", "\\/") : text) + '"';
    }

    private String enumValue(EnumValueDescriptor value) {
      String name = value.getName();
      if (applies(Oddity.MISSPELT_ENUM, 1)) {
        return '"'
            + oneOf(name.toLowerCase(Locale.ROOT), name + " ", "NOTEQUAL", "!=", "1", "")
            + '"';
      }
      return value.getIndex() < 0 || random.nextInt(3) == 0
          ? String.valueOf(value.getNumber())
          : '"' + name + '"';
    }
  }
}
