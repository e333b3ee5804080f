package io.quorate.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives a request for every gRPC method and HTTP route of the product from their definitions.
 * Each request names the keys that begin with k. Stateless.
 */
final class Probes {
  private static final int DEPTH = 4;
  private static final Set<String> STARTS = Set.of("key", "start", "name", "prefix");
  private static final Set<String> ENDS = Set.of("range_end", "end");

  private Probes() {}

  /** @param kind the cases of the request's oneofs */
  record Call(Descriptors.MethodDescriptor method, String kind, Message request) {
    String name() {
      return method.getService().getName() + "/" + method.getName() + kind;
    }
  }

  private record Variant(String kind, Message message) {}

  /**
   * @param numbers values of the fields with these names, without which a request would be refused
   *     before its caller is checked
   */
  static List<Call> calls(Map<String, Long> numbers) {
    return new ClassFileImporter()
        .importPackages("io.quorate.proto").stream()
            .filter(type -> type.getName().endsWith("Grpc"))
            .flatMap(type -> service(type).getMethods().stream())
            .map(Probes::schema)
            .flatMap(method -> variants(method.getInputType(), numbers, DEPTH).stream()
                .map(variant -> new Call(method, variant.kind(), variant.message())))
            .toList();
  }

  private static ServiceDescriptor service(JavaClass type) {
    try {
      return (ServiceDescriptor) Objects.requireNonNull(
          type.reflect().getMethod("getServiceDescriptor").invoke(null));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(type.getName(), e);
    }
  }

  private static Descriptors.MethodDescriptor schema(MethodDescriptor<?, ?> method) {
    return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor()))
        .getMethodDescriptor();
  }

  /** Returns a message with its plain fields, and one more for each alternative of its parts. */
  private static List<Variant> variants(Descriptor type, Map<String, Long> numbers, int depth) {
    Message plain = plain(type, numbers);
    List<Variant> all = new ArrayList<>(List.of(new Variant("", plain)));
    for (FieldDescriptor field : type.getFields()) {
      if (depth > 0
          && isMessage(field)
          && !field.isMapField()
          && (field.isRepeated() || field.getRealContainingOneof() != null)) {
        for (Variant part : variants(
            field.getMessageType(),
            numbers,
            field.getMessageType().getName().contains("Txn") ? 0 : depth - 1)) {
          Message.Builder with = plain.toBuilder();
          all.add(new Variant(
              "." + field.getName() + part.kind(),
              (field.isRepeated()
                      ? with.addRepeatedField(field, part.message())
                      : with.setField(field, part.message()))
                  .build()));
        }
      }
    }
    return all;
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
  }

  private static Message plain(Descriptor type, Map<String, Long> numbers) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      String name = field.getName();
      Long number = numbers.get(name);
      if (field.isRepeated() || field.getRealContainingOneof() != null) {
        continue;
      }
      switch (field.getJavaType()) {
        case BYTE_STRING ->
          message.setField(
              field,
              ByteString.copyFromUtf8(
                  STARTS.contains(name) ? "k" : ENDS.contains(name) ? "l" : ""));
        case BOOLEAN -> message.setField(field, name.startsWith("prev") || name.equals("keys"));
        case LONG -> message.setField(field, number == null ? 0L : number);
        case INT -> message.setField(field, number == null ? 0 : number.intValue());
        case MESSAGE -> {
          if (Set.of("Envelope", "RegionEpoch", "KeyRange")
              .contains(field.getMessageType().getName())) {
            message.setField(field, plain(field.getMessageType(), numbers));
          }
        }
        default -> {}
      }
    }
    return message.build();
  }

  /** Returns the paths of etcd's JSON API, each with the name of its method. */
  static List<MatchResult> jsonRoutes() throws IOException {
    return find("gateway", "gateway/http/JsonRoutes", "\"(/[a-z/-]+)\",\\s*\"([A-Z]\\w+)\"");
  }

  /** Returns the HTTP methods of the console's API, each with its path. */
  static List<MatchResult> consoleRoutes() throws IOException {
    return find("console", "console/api/ConsoleApi", "\"(GET|POST)\",\\s*\"(/[^\"]+)\"");
  }

  /** Returns the paths of the pages that need no body. */
  static List<String> pages() throws IOException {
    String path = "\"(/[a-z]+)\"";
    return Stream.concat(
            find("gateway", "gateway/EtcdPages", path).stream(),
            find("proto", "health/HealthQuestion", path).stream())
        .map(found -> found.group(1))
        .distinct()
        .toList();
  }

  private static List<MatchResult> find(String module, String type, String pattern)
      throws IOException {
    String source =
        Files.readString(Path.of("..", module, "src/main/java/io/quorate", type + ".java"));
    return Pattern.compile(pattern).matcher(source).results().toList();
  }
}
