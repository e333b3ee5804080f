package io.quorate.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tokens between processes whose clocks differ, and tokens of users that stay in use. */
class TokenAuthorityTest {
  private static final String SERVER = "server:1";
  private static final long NOW = 1_800_000_000;

  private final ClusterKey key = ClusterKey.random();
  private long running;

  /** Creates a process on a machine whose clock is this many seconds ahead. */
  private TokenAuthority process(long aheadSeconds) {
    return new TokenAuthority(
        key, () -> NOW + running + aheadSeconds, () -> TimeUnit.SECONDS.toNanos(running));
  }

  private static Principal caller(TokenAuthority server, String token) {
    return server.verify(token).caller();
  }

  @Test
  void anyTwoClocksDoAfterOneStatement() {
    long[] clocks = {0, -600, 600, -NOW, 10L * 365 * 86_400};
    for (long own : clocks) {
      for (long theirs : clocks) {
        TokenAuthority client = process(own);
        TokenAuthority server = process(theirs);
        running += 1_000;
        TokenAuthority.Verdict first = server.verify(client.system(SERVER));
        if (!first.caller().isSystem()) {
          assertThat(client.learn(SERVER, first.statement().orElseThrow()))
              .contains(Duration.ofSeconds(own - theirs));
        }
        running += 10_000;
        assertThat(caller(server, client.system(SERVER)))
            .as("%s to %s", own, theirs)
            .isEqualTo(Principal.SYSTEM);
      }
    }
  }

  @Test
  void aRecordedTokenIsWorthlessLaterAndElsewhere() {
    TokenAuthority client = process(-600);
    TokenAuthority server = process(0);
    client.learn(SERVER, server.verify(client.system(SERVER)).statement().orElseThrow());
    String recorded = client.system(SERVER);
    running += 300;
    assertThat(caller(server, recorded)).isEqualTo(Principal.SYSTEM);
    assertThat(caller(process(0), recorded)).as("restarted").isEqualTo(Principal.UNPROVEN);
    running += 1;
    assertThat(caller(server, recorded)).isEqualTo(Principal.UNPROVEN);
  }

  @Test
  void onlyTheClusterStatesTimesAndNoStatementIsAToken() {
    TokenAuthority client = process(-600);
    TokenAuthority foreign = ClusterKey.random().tokens();
    assertThat(foreign.verify(client.system(SERVER)).statement()).isEmpty();
    String statement = process(0).verify(client.system(SERVER)).statement().orElseThrow();
    assertThat(foreign.learn(SERVER, statement)).isEmpty();
    assertThat(client.learn(SERVER, client.system(SERVER))).isEmpty();
    assertThat(caller(process(0), statement)).isEqualTo(Principal.UNPROVEN);
    assertThat(key.verify(statement, NOW)).isEmpty();
  }

  /** Both kinds of tokens occur during a rolling upgrade. */
  @Test
  void tokensOfEarlierReleasesAreValidAndTheirsAccept() {
    Principal alice = Principal.user("alice", 7);
    assertThat(caller(process(0), key.sign(Principal.SYSTEM, NOW + 10)))
        .isEqualTo(Principal.SYSTEM);
    assertThat(caller(process(0), key.sign(alice, NOW + 10))).isEqualTo(alice);
    assertThat(key.verify(process(0).system(SERVER), NOW)).contains(Principal.SYSTEM);
    assertThat(key.verify(process(0).user(alice, Duration.ofMinutes(5)), NOW)).contains(alice);
  }

  @Test
  void aUsersTokenLastsWhileItIsUsed() {
    Principal alice = Principal.user("alice", 7);
    TokenAuthority server = process(0);
    String used = server.user(alice, Duration.ofMinutes(5));
    String forgotten = server.user(Principal.user("bob", 7), Duration.ofMinutes(5));
    for (int i = 0; i < 10; i++) {
      running += 299;
      assertThat(caller(server, used)).as("after %s s", running).isEqualTo(alice);
    }
    assertThat(caller(server, forgotten)).isEqualTo(Principal.UNPROVEN);
    running += 301;
    assertThat(caller(server, used)).isEqualTo(Principal.UNPROVEN);
    assertThat(caller(server, used)).as("once it has ended").isEqualTo(Principal.UNPROVEN);
  }

  @Test
  void storesGoByThePlacementDriversClock() {
    String token = process(0).user(Principal.user("alice", 7), Duration.ofMinutes(5));
    TokenAuthority ahead = process(600);
    assertThat(caller(ahead, token)).isEqualTo(Principal.UNPROVEN);
    ahead.correctClock(Duration.ofMinutes(-10));
    assertThat(caller(ahead, token).name()).isEqualTo("alice");
    TokenAuthority behind = process(-600);
    behind.correctClock(Duration.ofMinutes(10));
    assertThat(caller(ahead, behind.system(SERVER)))
        .as("stores need no statement")
        .isEqualTo(Principal.SYSTEM);
  }

  @Test
  void theTokenOfATenantIsSignedWithTheKeyOfItsNamespace() {
    Principal tenant = Principal.user("root", 3).in(7, -5);
    String token = process(0).user(tenant, Duration.ofMinutes(5));

    assertThat(caller(process(0), token)).isEqualTo(tenant);
    assertThat(key.open(token)).as("a build without namespaces").isEmpty();
    String other = process(0).user(tenant.in(7, 9), Duration.ofMinutes(5));
    String withOtherKeyId =
        other.substring(0, other.indexOf('.')) + token.substring(token.indexOf('.'));
    assertThat(caller(process(0), withOtherKeyId)).isEqualTo(Principal.UNPROVEN);
    assertThat(key.verify(process(0).user(tenant.in(7), Duration.ofMinutes(5)), NOW))
        .isEmpty();
  }
}
