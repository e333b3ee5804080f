package io.quorate.console.api;

import io.quorate.auth.AuthError;
import io.quorate.client.QuorateClient;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.placement.AuthClient;
import io.quorate.concurrent.Futures;
import io.quorate.console.access.Login;
import io.quorate.console.access.SessionTokens;
import io.quorate.console.http.ApiRequest;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Who the user is and what he may read. Thread-safe. */
final class SessionService {
  private static final String ROOT = "root";
  /** A range end of one zero byte means "to the last key", as in etcd. */
  private static final Bytes OPEN = Bytes.wrap(new byte[1]);

  private final SessionTokens tokens;
  private final boolean demanding;

  SessionService(SessionTokens tokens, boolean demanding) {
    this.tokens = tokens;
    this.demanding = demanding;
  }

  static boolean isEnabled(QuorateClient client) {
    return client
        .placement()
        .auth()
        .administer(AdministerRequest.newBuilder()
            .setStatus(AuthStatusRequest.getDefaultInstance())
            .build())
        .join()
        .getEnabled();
  }

  /** Whether a login is needed, and the user of this request. */
  Object show(Optional<Login> login, QuorateClient client) {
    AuthClient auth = client.placement().auth();
    boolean enabled = isEnabled(client);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("authentication", enabled);
    json.put("login_required", login.isEmpty() && (enabled || demanding));
    if (!enabled && demanding) {
      json.put(
          "message",
          "this console serves other machines and therefore needs users: run 'quorate auth enable', or let it listen on loopback");
    }
    if (enabled && login.isPresent()) {
      json.put("user", login.get().name());
      addRights(json, auth, plainName(login.get().name(), client));
    }
    return json;
  }

  /**
   * Returns the name of a user within its namespace. A user of {@code default} may have a slash in
   * its name, too.
   */
  private static String plainName(String login, QuorateClient client) {
    boolean ofTenant = login.contains("/")
        && client.namespaces().list().join().stream()
            .noneMatch(own -> own.getInfo().getId() == NamespaceKeys.DEFAULT);
    return ofTenant ? Selection.userOf(login) : login;
  }

  private static void addRights(Map<String, Object> json, AuthClient auth, String user) {
    List<String> roles = auth.administer(AdministerRequest.newBuilder()
            .setUserGet(AuthUserGetRequest.newBuilder().setName(user))
            .build())
        .join()
        .getNamesList();
    boolean root = roles.contains(ROOT);
    json.put("root", root);
    if (root) {
      return; // It may read everything, and its role need not be defined.
    }
    List<Map<String, Object>> readable = new ArrayList<>();
    for (String role : roles) {
      auth
          .administer(AdministerRequest.newBuilder()
              .setRoleGet(AuthRoleGetRequest.newBuilder().setRole(role))
              .build())
          .join()
          .getPermissionsList()
          .stream()
          .filter(permission -> permission.getPermType() != Permission.Type.WRITE)
          .forEach(permission -> readable.add(range(permission)));
    }
    json.put("readable", readable);
  }

  private static Map<String, Object> range(Permission permission) {
    Map<String, Object> range = new LinkedHashMap<>();
    Bytes key = Bytes.of(permission.getKey());
    Bytes end = Bytes.of(permission.getRangeEnd());
    BytesWriter.TEXT.put(range, "start", key);
    BytesWriter.TEXT.put(
        range, "end", end.isEmpty() ? key.next() : end.equals(OPEN) ? Bytes.EMPTY : end);
    range.put("prefix", !end.isEmpty() && (key.prefixEnd().equals(end) || end.equals(OPEN)));
    return range;
  }

  /** Checks name and password and returns a session token. */
  Object logIn(ApiRequest request, QuorateClient client) {
    Login login =
        new Login(request.text("name").orElse(""), request.text("password").orElse(""));
    try {
      client.placement().auth().logIn(login.name(), login.password()).join();
    } catch (RuntimeException e) {
      if (AuthError.NOT_ENABLED.text().equals(Futures.cause(e).getMessage())) {
        throw new IllegalArgumentException(
            "authentication is not enabled in this cluster: enable it with 'quorate auth enable'",
            e);
      }
      throw e;
    }
    return Map.of(
        "token",
        tokens.issue(login),
        "user",
        login.name(),
        "expires_in_seconds",
        tokens.lifetime().toSeconds());
  }
}
