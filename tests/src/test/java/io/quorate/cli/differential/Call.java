package io.quorate.cli.differential;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One call, with etcd's revisions. Immutable.
 *
 * @param requests one, unless the method takes a stream
 * @param path that of the method for HTTP
 */
record Call(
    String method,
    List<Message> requests,
    Caller caller,
    TokenForm tokenForm,
    Transport transport,
    String path,
    Spelling spelling) {
  enum Caller {
    ROOT,
    LIMITED,
    ANONYMOUS,
    WRONG_TOKEN
  }

  enum TokenForm {
    /** {@code token} in gRPC, and {@code Authorization} in HTTP. */
    USUAL,
    /** {@code authorization} in gRPC, and {@code Grpc-Metadata-Token} in HTTP. */
    OTHER_HEADER,
    BEARER
  }

  enum Transport {
    GRPC,
    HTTP,
    WEB_SOCKET
  }

  /** Returns a call of root by gRPC, from protobuf's text format. */
  static Call of(String method, String request) {
    Message.Builder message = Methods.prototype(method).newBuilderForType();
    try {
      TextFormat.merge(request, message);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(e);
    }
    return new Call(
        method,
        List.of(message.build()),
        Caller.ROOT,
        TokenForm.USUAL,
        Transport.GRPC,
        "",
        new Spelling(0, Spelling.Oddity.NONE));
  }

  Message request() {
    return requests.get(0);
  }

  boolean is(String... methods) {
    return Set.of(methods).contains(method);
  }

  /** Returns the messages of a type at any depth of the requests. */
  <T extends Message> Stream<T> parts(Class<T> type) {
    return requests.stream().flatMap(Call::withNested).filter(type::isInstance).map(type::cast);
  }

  private static Stream<Message> withNested(Message message) {
    return Stream.concat(
        Stream.of(message),
        message.getAllFields().entrySet().stream()
            .filter(field -> field.getKey().getType() == FieldDescriptor.Type.MESSAGE)
            .map(field -> field.getValue())
            .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
            .flatMap(value -> withNested((Message) value)));
  }

  Call withMethod(String other) {
    return new Call(other, requests, caller, tokenForm, transport, path, spelling);
  }

  Call withRequests(UnaryOperator<Message> change) {
    return new Call(
        method,
        requests.stream().map(change).toList(),
        caller,
        tokenForm,
        transport,
        path,
        spelling);
  }

  /** Changes the messages of a type at any depth of the requests. */
  <T extends Message> Call withParts(Class<T> type, UnaryOperator<T> change) {
    return withRequests(request -> changed(request, type, change));
  }

  private static <T extends Message> Message changed(
      Message message, Class<T> type, UnaryOperator<T> change) {
    Message.Builder builder = message.toBuilder();
    message.getAllFields().forEach((field, value) -> {
      if (value instanceof Message nested) {
        builder.setField(field, changed(nested, type, change));
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        builder.setField(
            field,
            ((List<?>) value)
                .stream().map(each -> changed((Message) each, type, change)).toList());
      }
    });
    Message built = builder.build();
    return type.isInstance(built) ? change.apply(type.cast(built)) : built;
  }

  Call with(Caller other) {
    return new Call(method, requests, other, tokenForm, transport, path, spelling);
  }

  Call with(TokenForm other) {
    return new Call(method, requests, caller, other, transport, path, spelling);
  }

  Call with(Transport other) {
    return new Call(method, requests, caller, tokenForm, other, path, spelling);
  }

  Call with(Spelling.Oddity other) {
    return new Call(
        method, requests, caller, tokenForm, transport, path, new Spelling(spelling.seed(), other));
  }

  @Override
  public String toString() {
    String text = transport == Transport.GRPC
        ? requests.stream().map(TextFormat::shortDebugString).collect(Collectors.joining(" | "))
        : path + " " + spelling.oddity() + " " + String.join(" ", spelling.write(requests));
    return String.join(" ", method, caller.name(), tokenForm.name(), transport.name(), text);
  }
}
