package io.quorate.datamove.etcd;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.MetadataUtils;
import io.quorate.client.backup.BackupException;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Blocking requests to an etcd cluster. While the cluster is unavailable, a request is repeated at the next member, for a
 * limited time. Thread-safe.
 */
public final class EtcdClient implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Duration ATTEMPT = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long RETRY_MILLIS = 200;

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

  /** Limits one attempt of a request. */
  public static <S extends AbstractBlockingStub<S>> S within(S stub) {
    return stub.withDeadlineAfter(ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Sends a request that may be repeated.
   *
   * @throws BackupException if etcd refuses it, or is unavailable for too long
   */
  public <T> T ask(Function<Channel, T> call) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return call.apply(authenticated());
      } catch (StatusRuntimeException e) {
        if (!canRetry(e.getStatus()) || System.nanoTime() - deadlineNanos > 0) {
          throw new BackupException("etcd refused a request: " + e.getStatus(), e);
        }
      }
      pause();
    }
  }

  /** Returns whether a repeated request can succeed. Forgets a token that is not valid any more. */
  public boolean canRetry(Status status) {
    if (status.getCode() == Status.Code.UNAUTHENTICATED && token != null) {
      token = null;
      return true;
    }
    return status.getCode() == Status.Code.UNAVAILABLE
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  /** Returns a channel whose calls carry the user's token. */
  public Channel authenticated() {
    if (login.isEmpty()) {
      return channel;
    }
    String known = token;
    if (known == null) {
      known = within(AuthGrpc.newBlockingStub(channel))
          .authenticate(AuthenticateRequest.newBuilder()
              .setName(login.get().user())
              .setPassword(login.get().password())
              .build())
          .getToken();
      token = known;
    }
    Metadata headers = new Metadata();
    headers.put(TOKEN, known);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    channel.close();
  }
}
