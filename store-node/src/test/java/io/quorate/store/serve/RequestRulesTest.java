package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.quorate.auth.AuthImage;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.auth.Role;
import io.quorate.auth.TxnSecret;
import io.quorate.auth.User;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.etcd.auth.Permission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The user web may read and write keys that begin with a, read those with r, and write those with
 * w.
 */
class RequestRulesTest {
  private static final TxnSecret SECRET = TxnSecret.random();
  private static final ByteString OWN = SECRET.id(1).toByteString();
  private static final ByteString FOREIGN = TxnSecret.random().id(1).toByteString();
  private static final UserRights WEB = web();

  private static UserRights web() {
    Role role = new Role(
        "app",
        List.of(
            grant(Permission.Type.READWRITE, "a", "b"),
            grant(Permission.Type.READ, "r", "s"),
            grant(Permission.Type.WRITE, "w", "x")));
    User user = new User("web", "", true, new TreeSet<>(List.of("app")), 1);
    AuthImage image = new AuthImage(
        1, true, new TreeMap<>(Map.of("web", user)), new TreeMap<>(Map.of("app", role)), 0);
    return new UserRights(new PermissionChecker(image), Principal.user("web", 1));
  }

  private static Permission grant(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(key(key))
        .setRangeEnd(key(end))
        .build();
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static Request parse(String text) throws ParseException {
    return TextFormat.parse(text, Request.class);
  }

  @Test
  @SuppressWarnings("NullAway") // Marking needs no view of the current rules.
  void aWriteNamesTheRulesThatHaveAdmittedIt() throws ParseException {
    AuthImage rules = new AuthImage(7, true, new TreeMap<>(), new TreeMap<>(), 0);
    RightsFence fence =
        new RightsFence(null, new PermissionChecker(rules), Principal.user("web", 7));
    for (String write :
        List.of("put {}", "txn {}", "delete_range {}", "prewrite {}", "lease_revoke {}")) {
      assertThat(fence.mark(parse(write)).getAuthRevision()).as(write).isEqualTo(7);
    }
  }

  @Test
  void aUserCannotHoldUpWritersOfKeysThatItMayNotWrite() throws ParseException {
    Request own = parse("txn {compares {range {start: 'a' end: 'b'}}}");
    assertThat(UntrustedSteps.confine(own, WEB)).isEqualTo(own);
    Request nested = parse("txn {failure {txn {success {range {range {start: 'r' end: 's'}}}}}}");
    assertThat(UntrustedSteps.confine(nested, WEB).getUntrusted()).isTrue();
  }

  private static Request confined(String request) throws ParseException {
    return UntrustedSteps.confine(parse(request), WEB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"txn {compares {range KEYS}}", "txn {success {range {range KEYS}}}"})
  void aTxnIsUntrustedIfItReadsKeysThatItMayNotWrite(String txn) throws ParseException {
    assertThat(confined(txn.replace("KEYS", "{start: 'a' end: 'b'}")).getUntrusted())
        .isFalse();
    assertThat(confined(txn.replace("KEYS", "{start: 'r' end: 's'}")).getUntrusted())
        .isTrue();
  }

  @Test
  void readLocksYieldOnKeysThatTheUserMayNotWrite() throws ParseException {
    assertThat(confined("prewrite {reads {start: 'a' end: 'b'}}"))
        .isEqualTo(parse("untrusted: true prewrite {reads {start: 'a' end: 'b'}}"));
    String foreign = "prewrite {reads {start: 'r' end: 's'}}";
    assertThat(confined(foreign).getPrewrite().getYielding()).isTrue();
  }

  @Test
  void aUserQueuesAndReservesOnlyForKeysThatItMayWrite() throws ParseException {
    String own = "lock_wait {range {start: 'a' end: 'b'} since: 5 writes: true}";
    assertThat(confined(own)).isEqualTo(parse(own));
    assertThat(confined("lock_wait {range {start: 'r' end: 's'} since: 5 writes: true}"))
        .isEqualTo(parse("lock_wait {range {start: 'r' end: 's'}}"));
    assertThat(confined(
            "lock_wait {reservation {ranges {start: 'a' end: 'b'} ranges {start: 'r' end: 's'}}}"))
        .isEqualTo(parse("lock_wait {reservation {ranges {start: 'a' end: 'b'}}}"));
  }

  /** Parses a request in protobuf's text format, in which ID stands for the transaction id. */
  private static Optional<String> refusal(String text, ByteString id) throws ParseException {
    Request.Builder request = Request.newBuilder().setTxnSecret(SECRET.bytes());
    TextFormat.merge(text.replace("ID", "'" + TextFormat.escapeBytes(id) + "'"), request);
    return new RequestRules(WEB).refusal(request.build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "prewrite {txn_id: ID primary: 'a' mutations {key: 'w' put {}} reads {start: 'r' end: 's'}}",
        "commit {txn_id: ID primary: 'a'}",
        "rollback {txn_id: ID key: 'r'}",
        "txn_heartbeat {txn_id: ID primary: 'a'}",
        "check_txn {txn_id: ID primary: 'a' push_above: 5}",
        "check_txn {txn_id: ID primary: 'a' roll_back_absent: true}",
        "resolve_locks {resolutions {txn_id: ID rolled_back: true}}",
        "forget_txn {txns {txn_id: ID primary: 'a'}}",
        "lock_wait {txn_id: ID range {start: 'a' end: 'b'} over: true}",
        "lock_wait {reservation {previous_txn_id: ID ranges {start: 'r' end: 's'}}}"
      })
  void onlyItsCoordinatorSendsTheStepsOfATransaction(String request) throws ParseException {
    assertThat(refusal(request, OWN)).isEmpty();
    assertThat(refusal(request, FOREIGN).orElseThrow())
        .contains("user web did not start transaction");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "prewrite {txn_id: ID primary: 'a' mutations {key: 'r' put {}}} | write",
        "prewrite {txn_id: ID primary: 'r' mutations {key: 'a' put {}}} | write",
        "prewrite {txn_id: ID primary: 'a' mutations {key: 'a1' delete_range {end: 'c'}}} | write",
        "prewrite {txn_id: ID primary: 'a' mutations {key: 'w' update {add: 1}}} | read",
        "prewrite {txn_id: ID primary: 'a' reads {start: 'w' end: 'x'}} | read",
        "prewrite {txn_id: ID primary: 'a' append {prefix: 'r' from: 'a'}} | write",
        "commit {txn_id: ID primary: 'a' append {prefix: 'r'}} | write",
        "commit {txn_id: ID primary: 'r'} | write",
        "rollback {txn_id: ID key: 'z'} | read or write",
        "check_txn {txn_id: ID primary: 'r'} | write",
        "check_txn {txn_id: ID met {start: 'a' end: 'c'}} | read or write",
        "lock_wait {range {start: 'y' end: 'z'}} | read or write",
        "lock_wait {txn_id: ID reservation {ranges {start: 'a' end: 'c'}}} | read or write",
        "import_keys {kvs {key: 'a'} kvs {key: 'r'}} | write",
        "import_keys {kvs {key: 'w'}} | read"
      })
  void aStepNeedsThePermissionsForItsKeys(String request, String permission) throws ParseException {
    assertThat(refusal(request, OWN).orElseThrow())
        .startsWith(
            "etcdserver: permission denied: user web has no " + permission + " permission for ");
  }

  @Test
  void anotherClientLearnsTheOutcomeOnlyAtAKeyThatItMayRead() throws ParseException {
    assertThat(refusal("check_txn {txn_id: ID primary: 'a'}", FOREIGN)).isEmpty();
    assertThat(refusal("check_txn {txn_id: ID primary: 'w'}", OWN)).isEmpty();
    assertThat(refusal("check_txn {txn_id: ID primary: 'w'}", FOREIGN).orElseThrow())
        .contains("no read permission");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "txn {compares {range {start: 'w' end: 'x'}}}",
        "txn {success {put {key: 'r'}}}",
        "txn {failure {put {key: 'r'}}}",
        "txn {success {txn {failure {range {range {start: 'w' end: 'x'}}}}}}",
        "put {key: 'w' previous: true}",
        "update {key: 'w'}",
        "update {key: 'r'}",
        "delete_range {range {start: 'w' end: 'x'} previous: true}"
      })
  void bothBranchesAndPreviousValuesNeedPermissions(String request) throws ParseException {
    assertThat(refusal(request, OWN).orElseThrow()).contains("permission denied");
    assertThat(refusal(request.replaceAll("'[rw]'", "'a'").replace("'x'", "'b'"), OWN))
        .isEmpty();
  }

  /** A key that the user attaches to a lease would keep its owner from revoking it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "put {lease: 7}",
        "txn {failure {txn {success {put {lease: 7}}}}}",
        "prewrite {mutations {put {lease: 7}}}",
        "lease_revoke {id: 7}"
      })
  void everyUseOfALeaseIsChecked(String request) throws ParseException {
    assertThat(RequestRules.changedLeases(TextFormat.parse(request, Request.class)))
        .containsExactly(7L);
  }

  @Test
  void locksAreListedAndRevisionsRestoredByRootOnly() throws ParseException {
    assertThat(refusal("scan_locks {range {start: 'a' end: 'b'}}", OWN)).isPresent();
    assertThat(refusal("restore {}", OWN)).isPresent();
  }

  @Test
  void aLockRevealsNoKeyOfOthers() throws ParseException {
    String locks =
        "refusal {locks {primary: 'z' range {start: 'c' end: 'y'}} locks {range {start: 'y' end: 'z'}}}";
    assertThat(ForeignLocks.conceal(TextFormat.parse(locks, Response.class), WEB))
        .isEqualTo(
            TextFormat.parse("refusal {locks {range {start: 'r' end: 's'}}}", Response.class));
  }
}
