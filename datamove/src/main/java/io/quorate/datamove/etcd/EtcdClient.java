package io.quorate.datamove.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.Api;
import io.quorate.auth.AuthError;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.Outage;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Blocking requests to an etcd cluster. While the cluster is unavailable, a request is repeated at
 * the next member, for a limited time. Thread-safe.
 */
@Api
public final class EtcdClient implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  /**
   * Makes a member that is cut off from the others refuse requests and end watches, instead of
   * staying silent.
   */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration ATTEMPT = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final EtcdChannel channel;
  private final Optional<Login> login;
  private volatile @Nullable String token;

  /** User of the cluster. */
  public record Login(String user, String password) {}

  /**
   * Creates a client.
   *
   * @param channel closed with the client
   * @param login absent: without authentication
   */
  public EtcdClient(EtcdChannel channel, Optional<Login> login) {
    this.channel = channel;
    this.login = login;
  }

  /**
   * Returns the start or the end of a range in etcd's form, which has a zero byte for "unbounded".
   *
   * @hidden
   */
  public static ByteString border(Bytes key) {
    return (key.isEmpty() ? key.next() : key).toByteString();
  }

  /** Limits one attempt of a request. */
  public static <S extends AbstractBlockingStub<S>> S within(S stub) {
    return stub.withDeadlineAfter(ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Sends a request that may be repeated.
   *
   * @throws BackupException if etcd refuses it
   * @throws EtcdUnavailableException if etcd is unavailable or overloaded for 20 seconds
   */
  public <T> T request(Function<Channel, T> call) {
    Outage outage = new Outage(TIMEOUT);
    while (true) {
      try {
        return sendOnce(call);
      } catch (EtcdUnavailableException e) {
        if (!awaitRetry(outage)) {
          throw e;
        }
      }
    }
  }

  /**
   * Same as {@link #request} with one attempt, for a write that must not take effect after a later
   * one.
   */
  public <T> T sendOnce(Function<Channel, T> call) {
    try {
      return call.apply(authenticated());
    } catch (StatusRuntimeException e) {
      if (canRetry(e.getStatus())) {
        throw new EtcdUnavailableException("etcd is unavailable: " + e.getMessage());
      }
      throw new BackupException("etcd refused a request: " + e.getMessage(), e);
    }
  }

  /**
   * Returns whether the cluster requires authentication. etcd 3.4 reports that only in response to
   * a login.
   */
  public boolean isAuthEnabled() {
    AuthenticateRequest unknownUser = AuthenticateRequest.getDefaultInstance();
    try {
      request(to -> within(AuthGrpc.newBlockingStub(to)).authenticate(unknownUser));
      return true;
    } catch (BackupException e) {
      return !AuthError.NOT_ENABLED.text().equals(Status.fromThrowable(e).getDescription());
    }
  }

  /** Returns whether a repeated request can succeed. Forgets a token that is not valid any more. */
  public boolean canRetry(Status status) {
    if (EtcdFailures.isStaleToken(status) && token != null) {
      token = null;
      return true;
    }
    return EtcdFailures.isTemporary(status);
  }

  private static boolean awaitRetry(Outage outage) {
    try {
      return outage.awaitRetry(() -> {});
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  /** Returns a channel whose calls carry the user's token, and need a member with a leader. */
  public Channel authenticated() {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    if (login.isPresent()) {
      String known = token;
      if (known == null) {
        known = within(AuthGrpc.newBlockingStub(with(headers)))
            .authenticate(AuthenticateRequest.newBuilder()
                .setName(login.get().user())
                .setPassword(login.get().password())
                .build())
            .getToken();
        token = known;
      }
      headers.put(TOKEN, known);
    }
    return with(headers);
  }

  private Channel with(Metadata headers) {
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    channel.close();
  }
}
