package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.auth.Permission;
import io.quorate.proto.etcd.election.CampaignRequest;
import io.quorate.proto.etcd.lock.LockRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EtcdRulesTest {
  private static final ByteString DEPLOY = ByteString.copyFromUtf8("deploy");

  /**
   * Rules of a user who may read the lock waiters of {@code deploy}, and may write only the key of
   * lease 0x1f and {@code inbox}.
   */
  private final EtcdRules rules = new EtcdRules(
      new PermissionChecker(new AuthImage(
          1,
          true,
          new TreeMap<>(
              Map.of("ann", new User("ann", "", false, new TreeSet<>(List.of("waits")), 0))),
          new TreeMap<>(Map.of(
              "waits",
              new Role(
                  "waits",
                  List.of(
                      permission(Permission.Type.READ, "deploy/", "deploy0"),
                      permission(Permission.Type.WRITE, "inbox", ""),
                      permission(Permission.Type.WRITE, "deploy/1f", ""))))),
          0)),
      Principal.user("ann", 1));

  private static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  @Test
  void everyUserMaySeeTheClusterButOnlyRootDisarms() {
    assertThat(rules.refusal(MemberListRequest.getDefaultInstance())).isEmpty();
    assertThat(rules.refusal(StatusRequest.getDefaultInstance())).isEmpty();
    assertThat(rules.refusal(AlarmRequest.getDefaultInstance())).isEmpty();
    assertThat(rules.refusal(AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .build()))
        .contains(AuthError.PERMISSION_DENIED);
  }

  private Optional<AuthError> lock(long lease) {
    return rules.refusal(
        LockRequest.newBuilder().setName(DEPLOY).setLease(lease).build());
  }

  @Test
  void lockWaiterNeedsWriteAccessOnlyToItsOwnKey() {
    Message campaign =
        CampaignRequest.newBuilder().setName(DEPLOY).setLease(0x1f).build();
    assertThat(lock(0x1f)).isEmpty();
    assertThat(rules.refusal(campaign)).isEmpty();
    assertThat(lock(0x20)).contains(AuthError.PERMISSION_DENIED);
  }

  @Test
  void aPreviousValueNeedsTheReadPermission() {
    ByteString key = ByteString.copyFromUtf8("inbox");
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key);
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key);
    assertThat(rules.refusal(put.build())).isEmpty();
    assertThat(rules.refusal(delete.build())).isEmpty();
    assertThat(rules.refusal(put.setPrevKv(true).build())).contains(AuthError.PERMISSION_DENIED);
    assertThat(rules.refusal(delete.setPrevKv(true).build())).contains(AuthError.PERMISSION_DENIED);
  }

  @Test
  void withoutALeaseTheWholePrefixNeedsPermission() {
    assertThat(lock(0)).contains(AuthError.PERMISSION_DENIED);
  }
}
