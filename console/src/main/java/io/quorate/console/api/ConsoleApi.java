package io.quorate.console.api;

import io.quorate.client.QuorateClient;
import io.quorate.console.access.ClientHost;
import io.quorate.console.access.Login;
import io.quorate.console.access.SessionTokens;
import io.quorate.console.http.ApiHandler;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.http.ApiResponse;
import io.quorate.console.json.NamespaceJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the endpoint of a request and runs it with the rights of the request's user. Thread-safe.
 *
 * <p>{@code docs/console.md} describes the endpoints. Fields and endpoints may be added under this
 * version, never changed or removed.
 */
public final class ConsoleApi implements ApiHandler {
  private static final String BEARER = "Bearer ";

  /** Answers one kind of request; the result becomes JSON. */
  @FunctionalInterface
  interface Endpoint {
    Object respond(ApiRequest request, QuorateClient client);
  }

  private record Route(String method, List<String> path, boolean open, Endpoint endpoint) {
    /** Returns the values of the path's variable parts if the path fits. */
    Optional<Map<String, String>> match(List<String> parts) {
      if (parts.size() != path.size()) {
        return Optional.empty();
      }
      Map<String, String> values = new HashMap<>();
      for (int i = 0; i < parts.size(); i++) {
        String wanted = path.get(i);
        if (wanted.startsWith("{")) {
          values.put(wanted.substring(1, wanted.length() - 1), parts.get(i));
        } else if (!wanted.equals(parts.get(i))) {
          return Optional.empty();
        }
      }
      return Optional.of(values);
    }
  }

  private final ClientHost clients;
  private final SessionTokens tokens;
  private final boolean demanding;
  private final List<Route> routes;

  /**
   * Makes the API.
   *
   * @param demanding whether all requests need a login, also while the cluster has no
   *     authentication
   */
  public ConsoleApi(ClientHost clients, SessionTokens tokens, boolean demanding) {
    this.clients = clients;
    this.tokens = tokens;
    this.demanding = demanding;
    SessionService sessions = new SessionService(tokens, demanding);
    OverviewService overview = new OverviewService();
    RegionService regions = new RegionService();
    KeyService keys = new KeyService();
    WatchService watches = new WatchService();
    LeaseService leases = new LeaseService();
    this.routes = List.of(
        open("GET", "/session", (request, client) -> sessions.show(login(request), client)),
        open("POST", "/login", sessions::logIn),
        open("POST", "/logout", (request, client) -> {
          token(request).ifPresent(tokens::revoke);
          return Map.of();
        }),
        route("GET", "/overview", (request, client) -> overview.show(client)),
        route("GET", "/stores", overview::stores),
        route("GET", "/stores/{store}", overview::store),
        route("GET", "/revisions", overview::ages),
        route("GET", "/load", new LoadService()::show),
        route("GET", "/operators", overview::operators),
        route("GET", "/regions", (request, client) -> regions.list(client)),
        route("GET", "/regions/{region}", regions::show),
        route("POST", "/regions/{region}/split", regions::split),
        route("POST", "/regions/{region}/merge", regions::merge),
        route("POST", "/regions/{region}/transfer-leader", regions::transferLeader),
        route("POST", "/regions/{region}/move-peer", regions::movePeer),
        route(
            "GET",
            "/namespaces",
            (request, client) -> Map.of(
                "namespaces",
                client.namespaces().list().join().stream()
                    .map(NamespaceJson::of)
                    .toList())),
        inNamespace("GET", "/keys", keys::browse),
        inNamespace("GET", "/key", keys::get),
        inNamespace("GET", "/key/history", keys::history),
        inNamespace("POST", "/key/put", keys::put),
        inNamespace("POST", "/key/delete", keys::delete),
        inNamespace("POST", "/txn", keys::transact),
        inNamespace("GET", "/watch", watches::next),
        inNamespace("GET", "/leases", leases::list),
        inNamespace("POST", "/leases/{lease}/revoke", leases::revoke),
        inNamespace("GET", "/holders", leases::holders),
        inNamespace("GET", "/locks", leases::locks));
  }

  private static Route route(String method, String path, Endpoint endpoint) {
    return new Route(method, parts(path), /* open= */ false, endpoint);
  }

  /**
   * A route that takes the parameter {@code namespace}. Its client is not kept, since the name may
   * pass to another namespace.
   */
  private static Route inNamespace(String method, String path, Endpoint endpoint) {
    return route(method, path, (request, client) -> {
      Optional<String> name = request.text("namespace");
      if (name.isEmpty()) {
        return endpoint.respond(request, client);
      }
      try (QuorateClient own = client.namespace(name.get())) {
        return endpoint.respond(request, own);
      }
    });
  }

  private static Route open(String method, String path, Endpoint endpoint) {
    return new Route(method, parts(path), /* open= */ true, endpoint);
  }

  private static List<String> parts(String path) {
    return List.of(path.substring(1).split("/", -1));
  }

  @Override
  public ApiResponse handle(ApiRequest request) {
    List<String> parts = request.path().isEmpty() ? List.of() : parts(request.path());
    for (Route route : routes) {
      Optional<Map<String, String>> values = route.match(parts);
      if (values.isPresent() && route.method().equals(request.method())) {
        return run(route, request.with(values.get()));
      }
    }
    return ApiErrors.error(
        404, "not_found", "there is no " + request.method() + " " + request.path());
  }

  private ApiResponse run(Route route, ApiRequest request) {
    Optional<Login> login = login(request);
    if (login.isEmpty()
        && !route.open()
        && (demanding || !request.authorization().isEmpty())) {
      return ApiErrors.error(401, "login_required", "log in again: the session has ended");
    }
    try (ClientHost.Use use = clients.use(login)) {
      if (login.isEmpty()
          && !route.open()
          && clients.hasCertificate()
          && SessionService.isEnabled(use.client())) {
        return ApiErrors.error(
            401, "login_required", "log in: the cluster requires authentication");
      }
      return ApiResponse.ok(route.endpoint().respond(request, use.client()));
    } catch (RuntimeException e) {
      return ApiErrors.of(e);
    }
  }

  private Optional<Login> login(ApiRequest request) {
    return token(request).flatMap(tokens::read);
  }

  private static Optional<String> token(ApiRequest request) {
    return Optional.of(request.authorization())
        .filter(header -> header.startsWith(BEARER))
        .map(header -> header.substring(BEARER.length()));
  }
}
