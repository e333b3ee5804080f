package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.quorate.auth.AuthImage;
import io.quorate.auth.AuthLease;
import io.quorate.auth.Principal;
import io.quorate.client.placement.AuthView;
import io.quorate.client.placement.OracleState;
import io.quorate.proto.AuthRules;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules change between the admission of a request and its response. */
class RightsFenceTest {
  private final Placement placement = new Placement();
  private long now;
  private final AuthView view = new AuthView(placement, () -> now);

  /** Holds rules by which the user web may read one key. */
  private static final class Placement implements AuthView.Source {
    private AuthImage rules = AuthImage.EMPTY;
    private boolean reachable = true;

    void permit(String key) throws ParseException {
      rules = AuthImage.of(TextFormat.parse(
          "revision: " + (rules.revision() + 1) + " enabled: true users {name: 'web' roles: 'app'}"
              + " roles {name: 'app' permissions {key: '" + key + "'}}",
          AuthRules.class));
    }

    @Override
    public OracleState newestKnown() {
      return new OracleState(1, 0, rules.revision(), 0, 1);
    }

    @Override
    public CompletableFuture<OracleState> current() {
      return reachable
          ? CompletableFuture.completedFuture(newestKnown())
          : CompletableFuture.failedFuture(new IllegalStateException("no response"));
    }

    @Override
    public CompletableFuture<OracleState> currentWithNextMessage() {
      return current();
    }

    @Override
    public CompletableFuture<AuthImage> rules() {
      return CompletableFuture.completedFuture(rules);
    }
  }

  private RightsFence admit() throws ParseException {
    placement.permit("a");
    return new RightsFence(view, view.fresh().join(), Principal.user("web", 1));
  }

  private Response respond(RightsFence fence, String response) throws ParseException {
    List<Response> sent = new ArrayList<>();
    fence.respond(Request.getDefaultInstance(), parse(response), sent::add);
    assertThat(sent).hasSize(1);
    return sent.get(0);
  }

  private static Response parse(String response) throws ParseException {
    return TextFormat.parse(response, Response.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get {}", "range {}", "txn {}", "lease_keys {}"})
  void aReadIsWithheldOnlyAfterTheLossOfAPermission(String read) throws ParseException {
    RightsFence fence = admit();
    placement.permit("a");
    now += AuthLease.ACK_AFTER.toNanos();
    assertThat(respond(fence, read)).isEqualTo(parse(read));

    placement.permit("b");
    now += AuthLease.ACK_AFTER.toNanos();
    // The first response fetches the rules, and the second one finds them.
    assertThat(respond(fence, read).hasRegionError()).isTrue();
    assertThat(respond(fence, read).hasRegionError()).isTrue();
  }

  @Test
  void withoutCurrentRulesAReadIsWithheldAndAWriteIsReported() throws ParseException {
    RightsFence fence = admit();
    placement.reachable = false;
    now += AuthLease.ACK_AFTER.toNanos();
    assertThat(respond(fence, "get {}").hasRegionError()).isTrue();
    assertThat(respond(fence, "put {}").hasPut()).isTrue();
  }

  @Test
  void aRegionThatKnowsNewerRulesEndsTheCopyOfTheStore() throws ParseException {
    RightsFence fence = admit();
    assertThat(view.valid()).isPresent();
    respond(fence, "auth_changed: true region_error {}");
    assertThat(view.valid()).isEmpty();
  }
}
