package io.quorate.cli.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.client.transport.TlsConfig;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Probes ports on the loopback address with one certificate, or none. It does not verify the
 * servers.
 */
record Caller(String name, Optional<KeyManager> identity) {
  static final Caller ANONYMOUS = new Caller("no certificate", Optional.empty());
  static final String REFUSED = "refused";

  /** The key that alice may read. */
  static final ByteString KEY = ByteString.copyFromUtf8("a");

  private static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_MILLIS = 60_000;

  static Caller with(String name, Path chain, Path key) {
    return new Caller(name, Optional.of(new TlsConfig.Identity(chain, key).keyManager()));
  }

  /** Makes calls on a new connection. */
  <T> T connect(int port, Function<Channel, T> calls) throws IOException {
    SslContextBuilder tls =
        SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE);
    identity.ifPresent(tls::keyManager);
    ManagedChannel channel = NettyChannelBuilder.forAddress(HOST, port)
        .sslContext(GrpcSslContexts.configure(tls, SslProvider.JDK).build())
        .build();
    try {
      return calls.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  static Status statusOf(Runnable call) {
    try {
      call.run();
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  /**
   * Returns the user as whom a client port treats this caller: root, alice, "no user", or
   * {@link #REFUSED}.
   */
  String user(int port) throws IOException {
    return connect(port, channel -> {
      Status read = statusOf(() -> KVGrpc.newBlockingStub(channel)
          .range(RangeRequest.newBuilder().setKey(KEY).build()));
      if (!read.isOk()) {
        return switch (read.getCode()) {
          case PERMISSION_DENIED, INVALID_ARGUMENT -> "no user";
          case UNAVAILABLE, UNKNOWN, INTERNAL -> REFUSED;
          default -> read.toString();
        };
      }
      Status list = statusOf(() ->
          AuthGrpc.newBlockingStub(channel).userList(AuthUserListRequest.getDefaultInstance()));
      return list.isOk() ? "root" : "alice";
    });
  }

  /** Returns whether the port responds in either version of HTTP. */
  boolean isAccepted(int port) throws Exception {
    return !exchange(port, "h2", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0")
            .isEmpty()
        || !exchange(port, "", "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
            .isEmpty();
  }

  /**
   * Returns what a client port does with a request in JSON: "served", "not found" or
   * {@link #REFUSED}.
   */
  String json(int port) throws Exception {
    String response = exchange(
        port, "", "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}");
    return response.isEmpty() ? REFUSED : response.endsWith("404") ? "not found" : "served";
  }

  /** Returns the first bytes of the response; empty if the connection is refused. */
  private String exchange(int port, String protocol, String request) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        identity.stream().toArray(KeyManager[]::new),
        InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
        null);
    try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(HOST, port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(
          protocol.equals("h2") ? new String[] {protocol} : new String[0]);
      socket.setSSLParameters(parameters);
      try {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return new String(
            socket.getInputStream().readNBytes(protocol.equals("h2") ? 1 : "HTTP/1.1 200".length()),
            ISO_8859_1);
      } catch (SocketTimeoutException e) {
        throw e;
      } catch (IOException refused) {
        return "";
      }
    }
  }
}
