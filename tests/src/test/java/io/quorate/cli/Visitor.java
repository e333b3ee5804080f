package io.quorate.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends all {@link Probes} to the ports of a test's own server, as one caller, and reports those
 * whose response has the secret text. Not thread-safe.
 */
final class Visitor implements AutoCloseable {
  /** Stands in every value and name that a caller without rights must not receive. */
  static final String SECRET = "zq7zq7zq7";

  /** The secret, also in Base64 at each alignment. */
  private static final Pattern LEAK = Pattern.compile("zq7zq7|enE3enE3|cTd6cTd6|N3pxN3px");
  /** Ends the streams that a server keeps open. */
  private static final Duration STREAM_TIME = Duration.ofMillis(1_500);

  private final Map<Integer, ManagedChannel> channels = new TreeMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Integer> clientPorts;
  private final String console;
  private final Map<String, CompletableFuture<String>> responses = new TreeMap<>();

  /** @param token of etcd's API and the SDK; empty without a login */
  record Login(String token, String consoleToken) {}

  Visitor(List<Integer> clientPorts, int peerPort, String console) {
    this.clientPorts = clientPorts;
    this.console = console;
    Stream.concat(clientPorts.stream(), Stream.of(peerPort))
        .forEach(port -> channels.put(
            port,
            Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build()));
  }

  /** Sends the selected probes, and returns the names of those that have received a secret. */
  List<String> leaks(List<Probes.Call> calls, List<Login> logins, Predicate<String> selected)
      throws IOException {
    responses.clear();
    for (Login login : logins) {
      String caller = "caller " + logins.indexOf(login) + ", ";
      for (Probes.Call call : calls) {
        channels.forEach((port, channel) ->
            send(caller + port + " " + call.name(), selected, () -> call(channel, call, login)));
      }
      for (int port : clientPorts) {
        visitPages(caller + port + " ", "http://127.0.0.1:" + port, calls, login, selected);
      }
      for (MatchResult route : Probes.consoleRoutes()) {
        String path = route.group(2).replaceAll("\\{\\w+}", "1");
        // The other requests of this caller need its login.
        if (!path.equals("/logout")) {
          String bearer = login.consoleToken().isEmpty() ? "" : "Bearer " + login.consoleToken();
          send(
              caller + "console " + path,
              selected,
              () -> route.group(1).equals("GET")
                  ? request(console + "api/v1" + path + "?key=k&prefix=k&from=", bearer, null)
                  : request(
                      console + "api/v1" + path,
                      bearer,
                      "{\"key\":\"k\",\"value\":\"\",\"then\":[{\"operation\":\"get\",\"key\":\"k\"}]}"));
        }
      }
    }
    return responses.keySet().stream()
        .filter(name -> LEAK.matcher(
                responses.getOrDefault(name, new CompletableFuture<>()).join())
            .find())
        .toList();
  }

  private void visitPages(
      String caller, String root, List<Probes.Call> calls, Login login, Predicate<String> selected)
      throws IOException {
    for (String path : Probes.pages()) {
      send(caller + path, selected, () -> request(root + path + "?verbose", login.token(), null));
    }
    for (MatchResult route : Probes.jsonRoutes()) {
      for (Probes.Call call : calls) {
        if (call.method().getName().equals(route.group(2))
            && !call.method().getFullName().startsWith("quorate.")) {
          String body = JsonFormat.printer().print(call.request());
          send(
              caller + "/v3" + route.group(1) + call.kind(),
              selected,
              () -> request(root + "/v3" + route.group(1), login.token(), body));
        }
      }
    }
  }

  private void send(
      String name, Predicate<String> selected, Supplier<CompletableFuture<String>> probe) {
    if (selected.test(name)) {
      responses.put(name, probe.get());
    }
  }

  /** Returns what has arrived until the response ends or its time is over. */
  CompletableFuture<String> request(String url, String authorization, @Nullable String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url)).header("Content-Type", "application/json");
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    if (body != null) {
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    CompletableFuture<?> sent = http.sendAsync(
        request.build(),
        HttpResponse.BodyHandlers.ofByteArrayConsumer(
            part -> part.ifPresent(received::writeBytes)));
    long millis =
        url.contains("/watch") || url.contains("/observe") ? STREAM_TIME.toMillis() : 60_000;
    return sent.copy().orTimeout(millis, TimeUnit.MILLISECONDS).handle((response, failure) -> {
      sent.cancel(true);
      return received.toString(ISO_8859_1);
    });
  }

  private static CompletableFuture<String> call(
      ManagedChannel channel, Probes.Call probe, Login login) {
    MethodDescriptor<Message, Message> method = MethodDescriptor.<Message, Message>newBuilder()
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(
            probe.method().getService().getFullName() + "/" + probe.method().getName())
        .setRequestMarshaller(ProtoUtils.marshaller(probe.request()))
        .setResponseMarshaller(ProtoUtils.<Message>marshaller(
            DynamicMessage.getDefaultInstance(probe.method().getOutputType())))
        .build();
    Metadata headers = new Metadata();
    if (!login.token().isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), login.token());
    }
    CompletableFuture<String> done = new CompletableFuture<>();
    Duration time = probe.method().isServerStreaming() ? STREAM_TIME : Duration.ofMinutes(1);
    ClientCall<Message, Message> call = channel.newCall(
        method, CallOptions.DEFAULT.withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS));
    call.start(
        new ClientCall.Listener<>() {
          private final StringBuilder received = new StringBuilder();

          @Override
          public void onMessage(Message message) {
            received.append(message.toByteString().toString(ISO_8859_1));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            done.complete(received + " " + status + trailers);
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    call.sendMessage(probe.request());
    if (!probe.method().isClientStreaming() || !probe.method().isServerStreaming()) {
      call.halfClose();
    }
    return done;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
  }
}
