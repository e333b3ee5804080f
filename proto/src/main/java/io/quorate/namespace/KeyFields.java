package io.quorate.namespace;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.quorate.proto.TxnMutation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says which fields of the stores' protocol hold keys. A {@code bytes} field that is not listed
 * here is an error, so a new one cannot pass between namespaces unnoticed. Thread-safe.
 */
final class KeyFields {
  /** The meaning of a field. */
  enum Kind {
    /** A key; empty if there is none. */
    KEY,
    /** Like {@link #KEY}, and the request writes it. */
    WRITTEN_KEY,
    /** A position; empty for the first one. */
    START,
    /** The end of a range; empty if it has none. */
    END,
    /** A message that may contain keys. */
    MESSAGE,
    /** No key. */
    OTHER
  }

  record Field(FieldDescriptor descriptor, Kind kind) {}

  /** The fields of a message that may hold keys. Those of a oneof are all messages. */
  record Layout(List<Field> fields, List<OneofDescriptor> oneofs) {}

  private static final Set<String> OTHER_NAMES =
      Set.of("value", "txn_id", "previous_txn_id", "past_txns", "txn_secret");

  private static final Map<Descriptor, Layout> LAYOUTS = new ConcurrentHashMap<>();

  private KeyFields() {}

  static Layout of(Descriptor type) {
    Layout known = LAYOUTS.get(type);
    return known != null ? known : LAYOUTS.computeIfAbsent(type, KeyFields::layout);
  }

  private static Layout layout(Descriptor type) {
    return new Layout(
        type.getFields().stream()
            .map(field -> new Field(field, kind(field)))
            .filter(field -> field.kind() != Kind.OTHER)
            .filter(field ->
                field.kind() != Kind.MESSAGE || field.descriptor().getRealContainingOneof() == null)
            .toList(),
        type.getRealOneofs());
  }

  private static Kind kind(FieldDescriptor field) {
    if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      return Kind.MESSAGE;
    }
    if (field.getType() != FieldDescriptor.Type.BYTES || OTHER_NAMES.contains(field.getName())) {
      return Kind.OTHER;
    }
    if (field.getName().equals("primary")) {
      return Kind.KEY;
    }
    return switch (field.getContainingType().getName() + "." + field.getName()) {
      case "GetRequest.key",
          "LeaseKeysResponse.keys",
          "LeaseKeysResponse.next",
          "WriteConflict.key" -> Kind.KEY;
      case "PutRequest.key",
          "UpdateRequest.key",
          "KeyValue.key",
          "TxnMutation.key",
          "AppendRequest.from" -> Kind.WRITTEN_KEY;
      case "KeyRange.start",
          "AppendRequest.prefix",
          "LeaseStripRequest.at",
          "RollbackRequest.key" -> Kind.START;
      case "KeyRange.end", "TxnDeleteRange.end" -> Kind.END;
      default ->
        throw new IllegalStateException("unknown whether " + field.getFullName() + " is a key");
    };
  }

  /** Returns the meaning of a field where the rest of its message decides it. */
  static Kind in(Message message, Kind kind) {
    return message instanceof TxnMutation mutation && mutation.hasDeleteRange() ? Kind.START : kind;
  }
}
