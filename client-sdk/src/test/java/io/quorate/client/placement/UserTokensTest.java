package io.quorate.client.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.quorate.proto.Envelope;
import io.quorate.proto.LogInResponse;
import io.quorate.proto.PlacementError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Uses a client for a month, with a clock that the test moves and that overflows on the way. */
class UserTokensTest {
  private static final Duration TTL = Duration.ofMinutes(5);

  private long nanos = Long.MAX_VALUE - Duration.ofDays(1).toNanos();
  private int logins;

  /** Issues tokens whose text is the time of the login. */
  private final class Issuer implements AdminClient.LeaderCaller {
    @Override
    public <Q, A> CompletableFuture<A> request(
        MethodDescriptor<Q, A> method,
        Function<Envelope, Q> request,
        Function<A, PlacementError> errorOf) {
      logins++;
      LogInResponse response = LogInResponse.newBuilder()
          .setToken(Long.toString(nanos))
          .setTtlSeconds((int) TTL.toSeconds())
          .build();
      return CompletableFuture.completedFuture(
          method.parseResponse(response.toByteString().newInput()));
    }
  }

  @Test
  void tokenIsRenewedLongBeforeItExpiresAndNotForEachCall() {
    UserTokens tokens =
        new UserTokens(new AuthClient(new Issuer()), "alice", "secret", () -> nanos);
    long minutes = Duration.ofDays(30).toMinutes();
    for (long minute = 0; minute < minutes; minute++) {
      long issued = Long.parseLong(tokens.token().join().orElseThrow());
      assertThat(Duration.ofNanos(nanos - issued)).isLessThan(TTL.dividedBy(2));
      nanos += Duration.ofMinutes(1).toNanos();
    }
    assertThat(logins).isEqualTo(minutes / 3);
  }
}
