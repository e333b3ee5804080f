package io.quorate.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.auth.Permission;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The user web may read and write the key a, and read the key r. */
class LeaseAccessTest {
  private static final Principal WEB = Principal.user("web", 1);
  private static final PermissionChecker RULES = rules();

  /** The key of each lease, by the remainder of its id. */
  private static final List<String> KEYS = List.of("a", "r", "z");

  private static PermissionChecker rules() {
    Role app = new Role(
        "app", List.of(grant(Permission.Type.READWRITE, "a"), grant(Permission.Type.READ, "r")));
    Map<String, User> users = Map.of("web", user("web", "app"), "root", user("root", "root"));
    return new PermissionChecker(
        new AuthImage(1, true, new TreeMap<>(users), new TreeMap<>(Map.of("app", app)), 0));
  }

  private static Permission grant(Permission.Type type, String key) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .build();
  }

  private static User user(String name, String role) {
    return new User(name, "", true, new TreeSet<>(List.of(role)), 1);
  }

  private static CompletableFuture<Boolean> hasKeyWithin(long lease, List<KeyRange> ranges) {
    Bytes key = Bytes.utf8(KEYS.get((int) (lease % KEYS.size())));
    return CompletableFuture.completedFuture(
        ranges.stream().anyMatch(range -> range.contains(key)));
  }

  @Test
  void everyLeaseOfALongListNeedsThePermissionForItsKeys() {
    List<Long> leases = LongStream.rangeClosed(1, 100).boxed().toList();
    LeaseAccess.KeyFinder keys = LeaseAccessTest::hasKeyWithin;

    assertThat(LeaseAccess.toWrite(RULES, WEB, keys).denied(leases).join())
        .containsExactlyInAnyOrderElementsOf(
            leases.stream().filter(id -> id % 3 != 0).toList());
    assertThat(LeaseAccess.toRead(RULES, WEB, keys).denied(leases).join())
        .containsExactlyInAnyOrderElementsOf(
            leases.stream().filter(id -> id % 3 == 2).toList());
    assertThat(LeaseAccess.toWrite(RULES, Principal.user("root", 1), keys)
            .denied(leases)
            .join())
        .isEmpty();
  }

  @Test
  void oneDeniedLeaseRefusesTheRequest() {
    LeaseAccess access = LeaseAccess.toWrite(RULES, WEB, LeaseAccessTest::hasKeyWithin);
    assertThat(access.refusal(List.of(3L, 6L)).join()).isEmpty();
    assertThat(access.refusal(List.of(3L, 4L)).join()).contains(AuthError.PERMISSION_DENIED);
  }

  @Test
  void aFailedSearchPermitsNothing() {
    LeaseAccess access = LeaseAccess.toWrite(
        RULES, WEB, (lease, ranges) -> CompletableFuture.failedFuture(new IllegalStateException()));
    assertThat(access.refusal(List.of(3L))).isCompletedExceptionally();
  }
}
