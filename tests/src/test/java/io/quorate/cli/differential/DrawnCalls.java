package io.quorate.cli.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.quorate.cli.differential.Call.Caller;
import io.quorate.cli.differential.Call.TokenForm;
import io.quorate.cli.differential.Call.Transport;
import io.quorate.cli.differential.Spelling.Oddity;
import io.quorate.proto.etcd.WatchRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Draws calls from the descriptors of etcd's services. A field gets edge values of its type, and
 * values that its name suggests, so that requests meet each other's data. Not thread-safe.
 */
final class DrawnCalls {
  static final String SPLIT_KEYS = "a/2,b,m/1,z";

  /** Keys on both sides of the regions' borders and of the limited user's ranges. */
  private static final List<String> KEYS = List.of(
      "a",
      "a",
      "a/1",
      "a/2",
      "b",
      "b\0",
      "m",
      "m/1",
      "z",
      "\0",
      "\377\376",
      "b" + "\373".repeat(300));

  private static final List<String> ENDS = List.of("\0", "\0", "a0", "c", "n", "\377\377");

  /** Other methods have the weight 1. */
  private static final Map<String, Integer> WEIGHTS = Map.of(
      "Put", 25,
      "Txn", 30,
      "Range", 20,
      "RangeStream", 5,
      "DeleteRange", 6,
      "Watch", 12,
      "LeaseGrant", 5,
      "LeaseTimeToLive", 3,
      "Campaign", 3,
      "Lock", 2);

  private static final int DEPTH_MAX = 5;

  private final Random random;
  private final History history;
  private final List<String> methods = new ArrayList<>();

  /** Whether no call uses JSON. */
  private final boolean grpcOnly;

  DrawnCalls(long seed, History history, boolean grpcOnly) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.history = history;
    this.grpcOnly = grpcOnly;
    Methods.names().stream()
        .filter(name -> name.matches(System.getProperty("quorate.differential.methods", ".*")))
        .forEach(name -> methods.addAll(Collections.nCopies(WEIGHTS.getOrDefault(name, 1), name)));
    // Each round also dwells on some methods, so that their rare cases meet.
    List<String> names = methods.stream().distinct().toList();
    for (int i = 0; i < 10; i++) {
      String name = oneOf(names);
      methods.addAll(Collections.nCopies(name.equals("AuthDisable") ? 0 : 10, name));
    }
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Returns a page of health with its query; mostly none. */
  List<String> pages() {
    if (!oneIn(40)) {
      return List.of();
    }
    List<String> checks = List.of(
        "serializable_read", "linearizable_read", "data_corruption", "non_learner", "other");
    return List.of(oneOf(List.of("/readyz", "/livez"))
        + (oneIn(2) ? "" : "/" + oneOf(checks))
        + oneOf(List.of("", "?verbose", "?verbose&exclude=" + oneOf(checks))));
  }

  Call next() {
    String method = oneOf(methods);
    List<Message> requests = new ArrayList<>(List.of(message(Methods.prototype(method), 0)));
    if (requests.get(0) instanceof WatchRequest watch && !watch.hasCreateRequest()) {
      requests.add(0, Call.of("Watch", "create_request {key: 'a' watch_id: 1}").request());
    }

    Transport transport = Transport.GRPC;
    String path = "";
    Spelling spelling = new Spelling(0, Oddity.NONE);
    if (!grpcOnly && !Methods.paths(method).isEmpty() && !oneIn(3)) {
      transport =
          oneIn(Methods.returnsStream(method) ? 2 : 30) ? Transport.WEB_SOCKET : Transport.HTTP;
      path = (oneIn(20) ? "/v3beta/" : "/v3/") + oneOf(Methods.paths(method));
      Spelling odd = new Spelling(random.nextLong(), oneOf(List.of(Oddity.values())));
      spelling = oneIn(3) && odd.appliesTo(requests) ? odd : new Spelling(odd.seed(), Oddity.NONE);
    }
    Caller caller =
        oneIn(2) ? Caller.ROOT : oneIn(2) ? Caller.LIMITED : oneOf(List.of(Caller.values()));
    TokenForm form = oneIn(5) ? oneOf(List.of(TokenForm.values())) : TokenForm.USUAL;
    return new Call(method, requests, caller, form, transport, path, spelling);
  }

  private Message message(Message prototype, int depth) {
    Message.Builder message = prototype.newBuilderForType();
    List<FieldDescriptor> fields = new ArrayList<>();
    for (OneofDescriptor oneof : message.getDescriptorForType().getOneofs()) {
      if (!oneIn(60)) {
        fields.add(oneIn(2) ? oneof.getField(0) : oneOf(oneof.getFields()));
      }
    }
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getContainingOneof() == null && random.nextInt(100) < percentSet(field)) {
        fields.add(field);
      }
    }
    for (FieldDescriptor field : fields) {
      if (!field.isRepeated()) {
        message.setField(field, value(message, field, depth));
      } else if (depth < DEPTH_MAX) {
        Object first = value(message, field, depth);
        int count = oneIn(300) ? 128 + random.nextInt(2) : 1 + random.nextInt(depth == 0 ? 3 : 2);
        for (int i = 0; i < count; i++) {
          message.addRepeatedField(
              field, i == 0 || count > 3 ? first : value(message, field, depth));
        }
      }
    }
    return message.build();
  }

  private static int percentSet(FieldDescriptor field) {
    return switch (field.getName()) {
      case "key", "name", "user", "role", "ID", "TTL", "leader", "perm" -> 98;
      case "value", "password", "success", "result", "target", "start_revision", "rev" -> 80;
      case "range_end", "compare", "failure", "action", "permType", "prev_kv", "keys" -> 50;
      case "lease" -> field.getContainingType().getName().equals("PutRequest") ? 25 : 90;
      case "revision" -> field.getContainingType().getName().equals("RangeRequest") ? 15 : 90;
      case "ignore_value", "ignore_lease", "count_only" -> 6;
      default -> 15;
    };
  }

  private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
    return switch (field.getType()) {
      case MESSAGE -> message(parent.newBuilderForField(field).build(), depth + 1);
      case BYTES -> ByteString.copyFrom(bytes(field.getName(), depth), StandardCharsets.ISO_8859_1);
      case STRING -> string(field);
      case BOOL -> true;
      // The JSON gateway of the reference corrupts a negative number in a list.
      case ENUM ->
        oneIn(30)
            ? field
                .getEnumType()
                .findValueByNumberCreatingIfUnknown(field.isRepeated() || oneIn(2) ? 9 : -1)
            : oneOf(field.getEnumType().getValues());
      case UINT64 -> oneOf(List.of(0L, -1L, 4711L));
      default -> number(field.getName());
    };
  }

  private String bytes(String name, int depth) {
    return switch (name) {
      case "name" -> oneOf(List.of("a", "a", "m", "q"));
      case "range_end" -> oneOf(oneIn(2) ? ENDS : KEYS);
      case "value" ->
        depth == 0 && oneIn(60)
            ? "v".repeat(oneIn(4) ? 1_600_000 : 1_200_000)
            : oneOf(List.of("1", "2", "\0", "\373\377", "value"));
      default -> oneOf(KEYS);
    };
  }

  /** The URLs and versions are invalid, since a valid one would change the cluster itself. */
  private String string(FieldDescriptor field) {
    String type = field.getContainingType().getName();
    return switch (field.getName()) {
      case "password" -> oneOf(List.of("secret", "secret", "other", "é", "p".repeat(73)));
      case "hashedPassword" -> "no hash";
      case "peerURLs" -> oneOf(List.of("", "no url"));
      case "version" -> oneOf(List.of("x", "3.5", "3.5.0", "9.9", "3"));
      default ->
        field.getName().equals("role") || type.startsWith("AuthRole")
            ? oneOf(List.of("app", "other", "other", "root", "é "))
            // The test needs the password of root.
            : oneOf(
                List.of("alice", "bob", "bob", "é ", type.contains("Password") ? "bob" : "root"));
    };
  }

  private long number(String name) {
    if (oneIn(12)) {
      return oneOf(List.of(0L, -1L, Long.MAX_VALUE, Long.MIN_VALUE, History.FAR_FUTURE));
    }
    if (History.isRevision(name)) {
      return Math.max(1, history.current() - random.nextInt(oneIn(2) ? 3 : 25));
    }
    return name.equals("TTL")
        ? oneOf(List.of(3600L, 3600L, 3600L, 1L, 9_000_000_000L, 9_000_000_001L))
        : 1 + random.nextInt(3);
  }
}
