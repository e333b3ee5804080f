package io.quorate.client.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.quorate.api.Internal;
import io.quorate.auth.ConnectionAccess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Sets up TLS on the connections of a port, and decides about their callers. It decides after the
 * handshake, because a trust manager sees neither resumed sessions nor the caller's address.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class PortTls {
  private static final AttributeKey<ConnectionAccess> ACCESS =
      AttributeKey.valueOf(ConnectionAccess.class, "access");

  private final ListenerTls tls;
  private final RenewedIdentity identity;
  private final CallerTrust trust;
  private final SslContext context;

  /**
   * Reads the files.
   *
   * @param changes of the settings for gRPC
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public PortTls(ListenerTls tls, UnaryOperator<SslContextBuilder> changes) {
    this.tls = tls;
    identity = RenewedIdentity.of(tls.identity());
    trust = new CallerTrust(tls);
    try {
      context = changes.apply(SslContexts.forServer(tls, identity, trust)).build();
    } catch (SSLException e) {
      throw TlsConfig.unusable(tls, e);
    }
  }

  SslContext context() {
    return context;
  }

  /**
   * Adds the handlers of TLS before this one. It receives the result of the handshake and data only
   * from an accepted caller.
   */
  public void installBefore(ChannelHandlerContext ctx) {
    ctx.pipeline()
        .addBefore(ctx.name(), null, context.newHandler(ctx.alloc()))
        .addBefore(ctx.name(), null, new CallerGate(this::admit));
  }

  /** Returns the access of an accepted connection; full access if it has no TLS. */
  public static ConnectionAccess access(Channel connection) {
    ConnectionAccess access = connection.attr(ACCESS).get();
    return access == null ? ConnectionAccess.FULL : access;
  }

  /** Returns what gRPC's services learn about the TLS of an accepted connection. */
  public static Attributes attributes(Channel connection) {
    return Attributes.newBuilder()
        .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session(connection))
        .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.PRIVACY_AND_INTEGRITY)
        .set(ConnectionAccess.KEY, access(connection))
        .build();
  }

  private static SSLSession session(Channel connection) {
    return connection.pipeline().get(SslHandler.class).engine().getSession();
  }

  /** Completes with the reason for a refusal; empty if there is none. */
  private CompletableFuture<Optional<String>> admit(Channel connection) {
    X509Certificate[] chain = chain(connection);
    Optional<String> refusal = trust.refusalAsClient(chain);
    if (refusal.isPresent() && trust.refusalAsPeer(chain).isPresent()) {
      return CompletableFuture.completedFuture(refusal);
    }
    connection
        .attr(ACCESS)
        .set(new Caller(refusal.isEmpty(), () -> checkAsPeer(connection, chain)));
    return checkAddress(tls.policy(), connection, chain);
  }

  private CompletableFuture<Optional<String>> checkAsPeer(
      Channel connection, X509Certificate[] chain) {
    Optional<String> refusal = trust.refusalAsPeer(chain);
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(refusal)
        : checkAddress(tls.peers().policy(), connection, chain);
  }

  private CompletableFuture<Optional<String>> checkAddress(
      TlsPolicy policy, Channel connection, X509Certificate[] chain) {
    if (!policy.checksAddress() || chain.length == 0) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    InetAddress caller = ((InetSocketAddress) connection.remoteAddress()).getAddress();
    InetAddress local = ((InetSocketAddress) connection.localAddress()).getAddress();
    // Unlike a member of etcd, a server connects to its own peer port.
    if (isOwnSource(caller, local) && identity.isOwn(chain[0])) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      CertificateHosts hosts = CertificateHosts.of(chain[0]);
      return AddressCheck.matches(hosts, caller)
          .thenApply(matches -> matches
              ? Optional.empty()
              : Optional.of("certificate '" + chain[0].getSubjectX500Principal() + "' is for "
                  + hosts.addresses() + " and " + hosts.names() + ", not for "
                  + caller.getHostAddress()
                  + ": add this address to it, or set --peer-skip-client-san-verification"));
    } catch (CertificateException e) {
      return CompletableFuture.completedFuture(Optional.of(String.valueOf(e.getMessage())));
    }
  }

  /** Returns whether the system chooses this source for a connection to the local address. */
  private static boolean isOwnSource(InetAddress source, InetAddress local) {
    return source.equals(local)
        || (local.isLoopbackAddress() && source.getHostAddress().equals("127.0.0.1"));
  }

  private static X509Certificate[] chain(Channel connection) {
    try {
      Certificate[] chain = session(connection).getPeerCertificates();
      return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
    } catch (SSLPeerUnverifiedException none) {
      return new X509Certificate[0];
    }
  }
}
