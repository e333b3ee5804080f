package io.quorate.cli.differential;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.cli.differential.Call.Caller;
import io.quorate.cli.differential.Call.TokenForm;
import io.quorate.testing.RawHttp;
import io.quorate.testing.TextSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Sends calls to one server by each transport. Not thread-safe. */
final class Endpoint implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames();

  private final String address;
  private final ManagedChannel channel;
  private final HttpClient browser = HttpClient.newHttpClient();
  private final Map<Caller, String> tokens = new EnumMap<>(Map.of(Caller.WRONG_TOKEN, "wrong"));

  Endpoint(String address) {
    this.address = address;
    this.channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  void logIn(Caller caller, String user) {
    Call login = Call.of("Authenticate", "name: '" + user + "' password: 'secret'");
    tokens.put(
        caller, require(login.with(Caller.ANONYMOUS)).first().get("token").getAsString());
  }

  /** Sends a call that must succeed. */
  Outcome require(Call call) {
    Outcome outcome = send(call, any -> false);
    if (!outcome.isOk()) {
      throw new IllegalStateException(address + ": " + call + ": " + outcome);
    }
    return outcome;
  }

  /** Sends a call, and reads until it ends or the responses are enough. */
  Outcome send(Call call, Predicate<Outcome> enough) {
    Outcome outcome = new Outcome();
    try {
      switch (call.transport()) {
        case GRPC -> {
          try (GrpcCall started = new GrpcCall(call)) {
            return started.read(enough);
          }
        }
        case HTTP -> post(call, enough, outcome);
        case WEB_SOCKET -> talk(call, enough, outcome);
      }
    } catch (IOException | JsonParseException | CompletionException e) {
      outcome.fail(Status.Code.DATA_LOSS, "the client failed: " + e);
    }
    return outcome;
  }

  private Optional<String> token(Call call) {
    return Optional.ofNullable(tokens.get(call.caller()))
        .map(token -> call.tokenForm() == TokenForm.BEARER ? "Bearer " + token : token);
  }

  private Map<String, String> httpHeaders(Call call) {
    String name =
        call.tokenForm() == TokenForm.OTHER_HEADER ? "Grpc-Metadata-Token" : "Authorization";
    return token(call).map(token -> Map.of(name, token)).orElse(Map.of());
  }

  /** Parses each chunk of a stream as one message, as etcd3gw does. */
  private void post(Call call, Predicate<Outcome> enough, Outcome outcome) throws IOException {
    boolean streams = Methods.returnsStream(call.method());
    String body = String.join("\n", call.spelling().write(call.requests()));
    try (RawHttp http = RawHttp.send(address, "POST", call.path(), httpHeaders(call), body)) {
      outcome.http = http.status();
      while (!enough.test(outcome)) {
        String text = streams ? http.nextChunk() : http.rest();
        if (text.isEmpty()) {
          return;
        }
        text.lines()
            .filter(line -> !line.isBlank())
            .forEach(line -> outcome.add(parse(line), streams));
      }
    }
  }

  private void talk(Call call, Predicate<Outcome> enough, Outcome outcome) {
    boolean asBrowser = call.tokenForm() == TokenForm.BEARER && tokens.containsKey(call.caller());
    try (TextSocket socket = TextSocket.open(
        browser,
        address + call.path(),
        asBrowser ? Map.of() : httpHeaders(call),
        asBrowser
            ? List.of("Bearer", Objects.requireNonNull(tokens.get(call.caller())))
            : List.of())) {
      call.spelling().write(call.requests()).forEach(socket::send);
      while (!enough.test(outcome)) {
        Optional<String> message = socket.next();
        if (message.isEmpty()) {
          return;
        }
        outcome.add(parse(message.get()), Methods.returnsStream(call.method()));
      }
    }
  }

  private static JsonObject parse(String text) {
    if (JsonParser.parseString(text) instanceof JsonObject object) {
      return object;
    }
    throw new JsonParseException("no object: " + text);
  }

  /** Returns the status of a page and, if it was found, its sorted lines. */
  String page(String path) {
    try (RawHttp http = RawHttp.send(address, "GET", path, Map.of(), "")) {
      return http.status() == 200
          ? List.of(http.rest().split("\n", -1)).stream().sorted().toList().toString()
          : String.valueOf(http.status());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  GrpcCall open(Call call) {
    return new GrpcCall(call);
  }

  /** A running call by gRPC. */
  final class GrpcCall extends ClientCall.Listener<Message> implements AutoCloseable {
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final ClientCall<Message, Message> running;

    private GrpcCall(Call call) {
      Metadata headers = new Metadata();
      String name = call.tokenForm() == TokenForm.OTHER_HEADER ? "authorization" : "token";
      token(call)
          .ifPresent(
              token -> headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), token));
      running = channel.newCall(Methods.descriptor(call.method()), CallOptions.DEFAULT);
      running.start(this, headers);
      running.request(Integer.MAX_VALUE);
      call.requests().forEach(running::sendMessage);
      running.halfClose();
    }

    @Override
    public void onMessage(Message message) {
      received.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      received.add(status);
    }

    /** Returns the responses since the last call. */
    Outcome read(Predicate<Outcome> enough) {
      Outcome outcome = new Outcome();
      try {
        while (!enough.test(outcome)) {
          Object next = Objects.requireNonNullElse(
              received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), Status.DEADLINE_EXCEEDED);
          if (next instanceof Status status) {
            outcome.fail(status.getCode(), Objects.toString(status.getDescription(), ""));
            break;
          }
          outcome.responses.add(parse(PRINTER.print((Message) next)));
        }
      } catch (InterruptedException | InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
      return outcome;
    }

    @Override
    public void close() {
      running.cancel("enough was read", null);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
