package io.quorate.cli.proof;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.lock.LockGrpc;
import io.quorate.proto.health.HealthGrpc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Requests of each of etcd's methods, in protobuf's text format, with {@code #} for a number that
 * differs from call to call. The methods and their fields come from the service descriptors.
 */
final class EtcdSamples {
  private static final int UNKNOWN_FIELD = 999;
  private static final String RANGE = "key: 'k#' range_end: 'l'";
  private static final String PUT = "key: 'k#' value: 'v' prev_kv: true";
  private static final String LEADER = "leader {name: 'e' key: 'e/#' lease: 1}";

  /** A method without a sample would end the tenant's access, or is only for the operator. */
  static final Map<String, List<String>> BY_METHOD = Map.ofEntries(
      row("KV/Range", "key: 'small'", "key: 'large'", "key: 'r' range_end: 't'"),
      row("KV/RangeStream", "key: 'r' range_end: 't'"),
      row("KV/Put", PUT),
      row("KV/DeleteRange", "key: 'd#' range_end: 'e'"),
      row(
          "KV/Txn",
          "compare {" + RANGE + " value: 'v'} success {request_put {" + PUT
              + "}} failure {request_range {key: 'small'}}",
          "success {request_txn {}} success {request_delete_range {key: 'd'}}"),
      row("KV/Compact", "revision: 1"),
      row(
          "Watch/Watch",
          "create_request {key: 'w#' range_end: 'x' filters: NOPUT}",
          "cancel_request {}",
          "progress_request {}"),
      row("Lease/LeaseGrant", "TTL: 600"),
      row("Lease/LeaseRevoke", "ID: 2#"),
      row("Lease/LeaseKeepAlive", "ID: 1"),
      row("Lease/LeaseTimeToLive", "ID: 1 keys: true"),
      row("Lease/LeaseLeases", ""),
      row("Lock/Lock", "name: 'held'"),
      row("Lock/Unlock", "key: 'u#'"),
      row("Election/Campaign", "name: 'held' value: 'v'"),
      row("Election/Proclaim", LEADER + " value: 'v'"),
      row("Election/Resign", LEADER),
      row("Election/Leader", "name: 'held'"),
      row("Election/Observe", "name: 'held'"),
      row("Auth/AuthEnable", ""),
      row("Auth/AuthDisable"),
      row("Auth/AuthStatus", ""),
      row("Auth/Authenticate", "name: 'unknown' password: 'p'"),
      row(
          "Auth/UserAdd",
          "name: 'u#' password: 'p' hashedPassword: 'h' options {no_password: true}"),
      row("Auth/UserGet", "name: 'root'"),
      row("Auth/UserList", ""),
      row("Auth/UserDelete", "name: 'unknown'"),
      row("Auth/UserChangePassword"),
      row("Auth/UserGrantRole", "user: 'root' role: 'unknown'"),
      row("Auth/UserRevokeRole", "name: 'root' role: 'unknown'"),
      row("Auth/RoleAdd", "name: 'r#'"),
      row("Auth/RoleGet", "role: 'sites'"),
      row("Auth/RoleList", ""),
      row("Auth/RoleDelete", "role: 'unknown'"),
      row("Auth/RoleGrantPermission", "name: 'sites' perm {key: 'p#' range_end: 'q'}"),
      row("Auth/RoleRevokePermission", "role: 'sites' key: 'n' range_end: 'o'"),
      row("Cluster/MemberList", ""),
      row("Cluster/MemberAdd", "peerURLs: 'http://127.0.0.1:1'"),
      row("Cluster/MemberUpdate", "peerURLs: 'http://127.0.0.1:1'"),
      row("Cluster/MemberRemove"),
      row("Cluster/MemberPromote"),
      row("Maintenance/Alarm", ""),
      row("Maintenance/Status", ""),
      row("Maintenance/Defragment"),
      row("Maintenance/Hash", ""),
      row("Maintenance/HashKV", ""),
      row("Maintenance/Snapshot", ""),
      row("Maintenance/MoveLeader"),
      row("Maintenance/Downgrade", "version: '3.4'"),
      row("Health/Check", "service: 's'"),
      row("Health/Watch", "service: 's'"));

  /** Each such request computes a password hash, which leaves nothing of the password. */
  static final Set<String> HASHED = Set.of(
      "AuthUserChangePasswordRequest.name",
      "AuthUserChangePasswordRequest.password",
      "AuthUserChangePasswordRequest.hashedPassword");

  private EtcdSamples() {}

  private static Map.Entry<String, List<String>> row(String method, String... samples) {
    return Map.entry(method, List.of(samples));
  }

  static List<ServiceDescriptor> services() {
    return List.of(
        KVGrpc.getServiceDescriptor(),
        WatchGrpc.getServiceDescriptor(),
        LeaseGrpc.getServiceDescriptor(),
        LockGrpc.getServiceDescriptor(),
        ElectionGrpc.getServiceDescriptor(),
        AuthGrpc.getServiceDescriptor(),
        ClusterGrpc.getServiceDescriptor(),
        MaintenanceGrpc.getServiceDescriptor(),
        HealthGrpc.getServiceDescriptor());
  }

  static Stream<MethodDescriptor<?, ?>> methods() {
    return services().stream().flatMap(service -> service.getMethods().stream());
  }

  static String name(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().replaceAll(".*\\.", "");
  }

  static MethodDescriptor<?, ?> method(String name) {
    return methods().filter(method -> name(method).equals(name)).findFirst().orElseThrow();
  }

  static List<String> of(MethodDescriptor<?, ?> method) {
    return Objects.requireNonNull(BY_METHOD.get(name(method)), name(method));
  }

  static Message parse(MethodDescriptor<?, ?> method, String text) {
    Message prototype =
        (Message) ((MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller())
            .getMessagePrototype();
    Message.Builder request = Objects.requireNonNull(prototype).newBuilderForType();
    try {
      TextFormat.merge(text, request);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
    return request.build();
  }

  static boolean isVariable(FieldDescriptor field) {
    return field.isRepeated()
        || field.getJavaType() == JavaType.STRING
        || field.getJavaType() == JavaType.BYTE_STRING;
  }

  static String name(FieldDescriptor field) {
    return field.getContainingType().getName() + "." + field.getName();
  }

  /**
   * Returns the request with each of its variable fields in turn longer by about this many bytes,
   * and with an unknown field in each of its messages, by the name of that field.
   */
  static Map<String, Message> lengthened(Message request, int bytes) {
    Map<String, Message> all = new TreeMap<>();
    all.put(
        request.getDescriptorForType().getName() + ".unknown",
        request.toBuilder()
            .setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                    UNKNOWN_FIELD,
                    UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(ByteString.copyFrom(new byte[bytes]))
                        .build())
                .build())
            .build());
    request.getAllFields().forEach((field, value) -> {
      List<?> values = field.isRepeated() ? (List<?>) value : List.of(value);
      if (isVariable(field)) {
        all.put(
            name(field),
            request.toBuilder().setField(field, longer(field, value, bytes)).build());
      }
      for (Object one : values) {
        if (one instanceof Message inner) {
          lengthened(inner, bytes)
              .forEach((name, longer) -> all.put(
                  name,
                  request.toBuilder()
                      .setField(field, field.isRepeated() ? List.of(longer) : longer)
                      .build()));
        }
      }
    });
    return all;
  }

  private static Object longer(FieldDescriptor field, Object value, int bytes) {
    if (field.isRepeated()) {
      Object first = ((List<?>) value).get(0);
      return Collections.nCopies(first instanceof EnumValueDescriptor ? bytes : 16, first);
    }
    String padding = "x".repeat(bytes);
    return value instanceof ByteString key
        ? key.concat(ByteString.copyFromUtf8(padding))
        : value + padding;
  }
}
