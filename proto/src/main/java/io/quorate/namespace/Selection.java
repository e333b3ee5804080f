package io.quorate.namespace;

import io.grpc.Context;
import io.grpc.Metadata;
import io.quorate.api.Internal;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.Callers;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.proto.NamespaceInfo;
import java.util.Optional;

/**
 * The namespace of a call. An operator is root of {@code default} or a process of the cluster, and
 * may select any namespace.
 *
 * @param caller a user of the namespace, or an operator
 * @param refusal why the call must not be served
 */
@Internal
public record Selection(int namespace, Principal caller, Optional<AuthError> refusal) {
  /**
   * Header with the id of a namespace. It grants nothing: the caller must be an operator or a user
   * of that namespace.
   */
  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("quorate-namespace", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * Header of a store's own client, whose requests still reach a dropped namespace to empty it. It
   * grants no permission.
   */
  public static final Metadata.Key<String> CLEANER =
      Metadata.Key.of("quorate-cleaner", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Selection> CURRENT = Context.key("quorate-namespace");
  private static final int INVALID = -1;

  /** Returns the selection of the call that the current thread serves. */
  public static Selection current() {
    Selection selected = CURRENT.get();
    return selected == null ? accepted(NamespaceKeys.DEFAULT, Callers.current()) : selected;
  }

  /** Returns the context in which the call is served. */
  public Context context() {
    return Callers.contextOf(caller).withValue(CURRENT, this);
  }

  /** Returns the namespace that the headers of a call name. */
  public static int requested(Metadata headers) {
    String id = headers.get(HEADER);
    if (id == null) {
      return NamespaceKeys.DEFAULT;
    }
    return id.matches("[0-9]{1,9}") ? Integer.parseInt(id) : INVALID;
  }

  public static Selection accepted(int namespace, Principal caller) {
    return new Selection(namespace, caller, Optional.empty());
  }

  private static Selection asTenant(NamespaceInfo namespace, Principal caller) {
    return namespace.getSettings().getSuspended()
        ? refused(AuthError.NAMESPACE_SUSPENDED)
        : accepted(namespace.getId(), caller);
  }

  private static Selection refused(AuthError why) {
    return new Selection(INVALID, Principal.UNPROVEN, Optional.of(why));
  }

  /** Returns whether the caller may be a user of another namespace than {@code default}. */
  public static boolean mayNameNamespace(Principal caller) {
    return caller.namespace() != NamespaceKeys.DEFAULT
        || (caller.isCertified() && caller.name().contains("/"));
  }

  /** Returns the user in a name of the form {@code NAMESPACE/USER}. */
  public static String userOf(String name) {
    return name.substring(name.indexOf('/') + 1);
  }

  /**
   * Returns whether a name has the form {@code NAMESPACE/USER} in a cluster with namespaces, and is
   * no user of {@code default}.
   */
  public static boolean isQualified(String name, NamespaceTable table, AuthImage ofDefault) {
    return table.lastId() > 0 && name.contains("/") && !ofDefault.users().containsKey(name);
  }

  /** Selects the namespace of a call on a port that all namespaces share. Pure. */
  public static Selection of(
      Principal caller, int requested, NamespaceTable table, PermissionChecker ofDefault) {
    Selection named = byName(caller, table, ofDefault.image());
    if (named.refusal.isPresent()
        || requested == NamespaceKeys.DEFAULT
        || requested == named.namespace) {
      return named;
    }
    Optional<AuthError> denied = named.namespace == NamespaceKeys.DEFAULT
        ? ofDefault.refusalToAdminister(caller)
        : Optional.of(AuthError.NAMESPACE_NOT_FOUND);
    if (denied.isPresent()) {
      return refused(denied.get());
    }
    // The stores delete the keys of a dropped namespace with ordinary requests.
    return table.find(requested).isPresent() || table.isDropped(requested)
        ? accepted(requested, caller)
        : refused(AuthError.NAMESPACE_NOT_FOUND);
  }

  /**
   * Selects the namespace of a call on the port of a namespace. Users of {@code default} mean
   * nothing there. While {@code default} requires a login, so does this port. Pure.
   */
  public static Selection onPort(
      Principal caller, int port, NamespaceTable table, AuthImage ofDefault) {
    Optional<NamespaceInfo> served = table.onPort(port);
    if (served.isEmpty()) {
      return refused(AuthError.NAMESPACE_NOT_FOUND);
    }
    int id = served.get().getId();
    Selection named = byName(caller, table, ofDefault);
    if (named.refusal.isPresent() || named.namespace == id) {
      return named;
    }
    if (named.namespace != NamespaceKeys.DEFAULT) {
      return refused(AuthError.PERMISSION_DENIED);
    }
    boolean withoutToken = caller.isCertified() || caller.kind() == Principal.Kind.ANONYMOUS;
    Principal unknown = withoutToken ? Principal.ANONYMOUS : Principal.UNPROVEN;
    // A caller within a namespace is checked even if that has not enabled authentication.
    return asTenant(served.get(), ofDefault.enabled() ? unknown.in(id) : unknown);
  }

  private static Selection byName(Principal caller, NamespaceTable table, AuthImage ofDefault) {
    if (caller.namespace() != NamespaceKeys.DEFAULT) {
      // After a restore, the id may be that of another tenant. The next login finds the namespace
      // by its name.
      return table
          .find(caller.namespace())
          .filter(info -> info.getIdentity() == caller.identity())
          .map(info -> asTenant(info, caller))
          .orElseGet(() -> refused(AuthError.INVALID_TOKEN));
    }
    if (caller.isCertified() && isQualified(caller.name(), table, ofDefault)) {
      return table
          .ofUser(caller.name())
          .map(info -> asTenant(info, Principal.certified(userOf(caller.name())).in(info.getId())))
          .orElseGet(() -> refused(AuthError.NAMESPACE_NOT_FOUND));
    }
    return accepted(NamespaceKeys.DEFAULT, caller);
  }

  /**
   * Returns whether an operator has selected the namespace by the header. Only for a port that all
   * namespaces share.
   */
  public boolean isByOperator() {
    return caller.namespace() != namespace;
  }

  /**
   * Returns the end of a line of the audit log; empty in {@code default}. A gateway calls for a
   * tenant, not for the operator.
   */
  public String logFields() {
    return namespace == NamespaceKeys.DEFAULT
        ? ""
        : " namespace_id=" + namespace + " by_operator=" + (isByOperator() && !caller.isSystem());
  }
}
