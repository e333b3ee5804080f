package io.quorate.datamove.auth;

import io.quorate.auth.AuthImage;
import io.quorate.auth.User;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.AuthClient;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.CopyChange;
import io.quorate.proto.ExportRules;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import java.util.List;
import java.util.Optional;

/** Users, roles and authentication of the cluster that receives a copy. Thread-safe. Blocks. */
public final class AuthTarget {
  /** End of the messages that refuse an open copy. */
  public static final String OR_WITHOUT_AUTH =
      "; --without-auth accepts a copy that every client can read and write";

  private final QuorateClient client;
  private final AuthClient auth;

  /** The condition of every change of users and roles. */
  private final Optional<CopyChange> fence;

  public AuthTarget(QuorateClient client) {
    this(client, Optional.empty());
  }

  private AuthTarget(QuorateClient client, Optional<CopyChange> fence) {
    this.client = client;
    this.auth = client.placement().auth();
    this.fence = fence;
  }

  /**
   * Returns a target whose users and roles change only while the run keeps its present phase.
   *
   * @hidden
   */
  public static AuthTarget of(CopyRun run) {
    return new AuthTarget(
        run.client(), run.hasClosed() ? Optional.of(run.changeTo(run.phase())) : Optional.empty());
  }

  /** Returns whether authentication is enabled. */
  public boolean isEnabled() {
    return send(AdministerRequest.newBuilder().setStatus(AuthStatusRequest.getDefaultInstance()))
        .getEnabled();
  }

  /** Returns the refusal of a copy from a source with authentication into a target without it. */
  public static BackupException openTarget() {
    return new BackupException(
        "the source requires authentication and the target does not: add its users and enable authentication first"
            + OR_WITHOUT_AUTH);
  }

  /**
   * Checks, before anything is written, that {@link #copy} and {@link #enable} can make the target
   * as closed as a backup.
   */
  public void requireRestorable(AuthImage source) {
    if (!source.enabled() && source.users().isEmpty()) {
      return;
    }
    AdministerResponse target =
        send(AdministerRequest.newBuilder().setExportRules(ExportRules.getDefaultInstance()));
    if (!target.hasRules() && !source.users().isEmpty()) {
      throw new BackupException(
          "the placement drivers are too old to restore users: upgrade them" + OR_WITHOUT_AUTH);
    }
    if (source.enabled() && !target.getEnabled()) {
      if (source.users().isEmpty()) {
        throw openTarget();
      }
      if (!target.getHasClusterKey()) {
        throw new BackupException(
            "the source requires authentication, which this cluster cannot enable: start every placement driver and store with --cluster-key FILE"
                + OR_WITHOUT_AUTH);
      }
      requireClosedCluster();
    }
  }

  /** Without authentication in {@code default}, every client is the operator of every tenant. */
  private void requireClosedCluster() {
    if (CopyScope.of(client).namespace().equals(NamespaceKeys.DEFAULT_NAME)) {
      return;
    }
    try (QuorateClient operator = client.namespace(NamespaceKeys.DEFAULT_NAME)) {
      if (!new AuthTarget(operator).isEnabled()
          && !InboundCopies.isClosed(CopyRun.stateOf(operator))) {
        throw new BackupException(
            "the source requires authentication, which a namespace can only have if 'default' has it: enable it there first"
                + OR_WITHOUT_AUTH);
      }
    }
  }

  /**
   * Returns the names of those users of the target that the source lacks.
   *
   * @hidden
   */
  public List<String> otherUsers(AuthImage source) {
    return List.copyOf(AuthPlan.without(users(), source.users().keySet()));
  }

  /**
   * Returns whether the user exists without whom authentication cannot be enabled.
   *
   * @hidden
   */
  public boolean hasRoot() {
    return users().contains(User.ROOT);
  }

  private List<String> users() {
    return send(AdministerRequest.newBuilder()
            .setUserList(AuthUserListRequest.getDefaultInstance()))
        .getNamesList();
  }

  /** Returns the names of those users of the source that the target lacks. */
  public List<String> missingUsers(AuthImage source) {
    return List.copyOf(AuthPlan.without(source.users().keySet(), users()));
  }

  /** Adds the users and roles of the source, with exactly their grants. May be repeated. */
  public void copy(AuthImage source) {
    if (source.users().isEmpty() && source.roles().isEmpty()) {
      return;
    }
    AuthPlan.calls(source, auth.export().join()).forEach(call -> change(call.toBuilder()));
    if (!AuthPlan.calls(source, auth.export().join()).isEmpty()) {
      throw new BackupException(
          "users and roles changed while they were copied: run the command again");
    }
  }

  /**
   * Removes all users and roles, and returns the names of the users. May be repeated.
   *
   * @hidden
   */
  public List<String> removeAll() {
    AuthImage present = auth.export().join();
    present
        .users()
        .keySet()
        .forEach(name -> change(AdministerRequest.newBuilder()
            .setUserDelete(AuthUserDeleteRequest.newBuilder().setName(name))));
    present
        .roles()
        .keySet()
        .forEach(name -> change(AdministerRequest.newBuilder()
            .setRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name))));
    return List.copyOf(present.users().keySet());
  }

  /** Enables authentication. From then on, this client needs a user. May be repeated. */
  public void enable() {
    enable(AdministerRequest.newBuilder());
  }

  /**
   * Enables authentication, and ends a copy in the same step. Does neither if authentication is
   * enabled.
   *
   * @hidden
   */
  public void enableWith(CopyChange end) {
    enable(AdministerRequest.newBuilder().setCopy(end));
  }

  private void enable(AdministerRequest.Builder call) {
    if (!isEnabled()) {
      send(call.setEnable(AuthEnableRequest.getDefaultInstance()));
    }
  }

  private void change(AdministerRequest.Builder call) {
    fence.ifPresent(call::setCopy);
    send(call);
  }

  private AdministerResponse send(AdministerRequest.Builder call) {
    return auth.administer(call.build()).join();
  }
}
