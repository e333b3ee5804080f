package io.quorate.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TlsPolicy;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the page and the JSON API over HTTP/1.1. Thread-safe; requests block threads of its own,
 * of which there is a fixed number.
 */
public final class HttpHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpHost.class);

  /** Requests served at once, with those that wait for changes of keys. */
  private static final int THREADS = 32;

  private static final int QUEUED_MAX = 64;
  private static final int IDLE_SECONDS = 30;

  /** A value of etcd's largest size in hexadecimal, and what is around it. */
  private static final int BODY_BYTES_MAX = 4 << 20;

  private static final int REQUEST_SECONDS_MAX = 30;
  private static final int RESPONSE_SECONDS_MAX = 120;
  private static final int CONNECTIONS_MAX = 500;
  private static final int COMPRESS_FROM_BYTES = 2_048;
  private static final String API = "/api/v1";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** Only own files, no inline code, no frames, and no HTML made from text. */
  private static final Map<String, String> HEADERS = Map.of(
      "Content-Security-Policy",
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'",
      "X-Content-Type-Options",
      "nosniff",
      "X-Frame-Options",
      "DENY",
      "Referrer-Policy",
      "no-referrer",
      "Cross-Origin-Resource-Policy",
      "same-origin",
      "Cross-Origin-Opener-Policy",
      "same-origin",
      "Cache-Control",
      "no-store");

  private final HttpServer server;
  private final ThreadPoolExecutor threads;
  private final RequestGuard guard;
  private final PageFiles pages;
  private final ApiHandler api;
  private final String url;

  static {
    // The JVM's server reads them once. Without them a client that sends nothing keeps a thread for
    // ever.
    limit("sun.net.httpserver.maxReqTime", REQUEST_SECONDS_MAX);
    limit("sun.net.httpserver.maxRspTime", RESPONSE_SECONDS_MAX);
    limit("jdk.httpserver.maxConnections", CONNECTIONS_MAX);
  }

  private HttpHost(
      HostPort listen, HttpServer server, RequestGuard guard, PageFiles pages, ApiHandler api) {
    this.server = server;
    this.guard = guard;
    this.pages = pages;
    this.api = api;
    this.url = (guard.secure() ? "https://" : "http://")
        + listen.withPort(server.getAddress().getPort()) + "/";
    threads = new ThreadPoolExecutor(
        THREADS,
        THREADS,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(QUEUED_MAX),
        DaemonThreads.numbered("console-http"));
    threads.allowCoreThreadTimeOut(true);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
  }

  /**
   * Starts to listen.
   *
   * @param loopback whether the address is on loopback
   * @param tls certificate and key; absent: plain text
   * @param policy versions of TLS and cipher suites
   * @throws IOException if the port cannot be opened
   * @throws IllegalArgumentException if the certificate or key cannot be used
   */
  public static HttpHost start(
      HostPort listen,
      boolean loopback,
      Optional<TlsConfig.Identity> tls,
      TlsPolicy policy,
      PageFiles pages,
      ApiHandler api)
      throws IOException {
    HttpServer server = tls.isPresent()
        ? secure(listen, tls.get(), policy)
        : HttpServer.create(listen.toSocketAddress(), QUEUED_MAX);
    HttpHost host =
        new HttpHost(listen, server, new RequestGuard(tls.isPresent(), loopback), pages, api);
    server.start();
    return host;
  }

  private static HttpServer secure(HostPort listen, TlsConfig.Identity identity, TlsPolicy policy)
      throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {identity.keyManager()}, null, null);
      HttpsServer server = HttpsServer.create(listen.toSocketAddress(), QUEUED_MAX);
      server.setHttpsConfigurator(new HttpsConfigurator(context) {
        @Override
        public void configure(HttpsParameters connection) {
          SSLParameters parameters = context.getDefaultSSLParameters();
          parameters.setProtocols(policy.protocols().toArray(String[]::new));
          policy
              .cipherSuites()
              .ifPresent(suites -> parameters.setCipherSuites(suites.toArray(String[]::new)));
          connection.setSSLParameters(parameters);
        }
      });
      return server;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  private static void limit(String property, int most) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, Integer.toString(most));
    }
  }

  /** Where a browser finds the page. */
  public String url() {
    return url;
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().putAll(headers());
      String path = exchange.getRequestURI().getPath();
      boolean isApi = path.equals(API) || path.startsWith(API + "/");
      Optional<RequestGuard.Rejection> rejection = guard.check(checked(exchange, isApi));
      if (rejection.isPresent()) {
        send(exchange, error(rejection.get().status(), rejection.get().message()));
      } else if (isApi) {
        send(exchange, call(exchange, path.substring(API.length())));
      } else {
        Optional<PageFiles.PageFile> file = pages.find(path);
        if (file.isPresent()) {
          send(exchange, 200, file.get().type(), file.get().content().unsafeArray());
        } else {
          send(exchange, error(404, "no such page: " + path));
        }
      }
    } catch (RuntimeException e) {
      // Top of the thread: the connection is closed, the server goes on.
      LOG.error("console request failed: path={}", exchange.getRequestURI().getPath(), e);
    }
  }

  private static Headers headers() {
    Headers headers = new Headers();
    HEADERS.forEach(headers::set);
    return headers;
  }

  private static RequestGuard.Checked checked(HttpExchange exchange, boolean isApi) {
    return new RequestGuard.Checked(
        exchange.getRequestMethod(),
        isApi,
        header(exchange, "Host"),
        header(exchange, "Origin"),
        header(exchange, "Sec-Fetch-Site"),
        header(exchange, "Content-Type"));
  }

  private static String header(HttpExchange exchange, String name) {
    String value = exchange.getRequestHeaders().getFirst(name);
    return value == null ? "" : value;
  }

  private ApiResponse call(HttpExchange exchange, String path) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      return error(413, "the request has more than " + BODY_BYTES_MAX + " bytes");
    }
    JsonNode json;
    Map<String, String> parameters;
    try {
      json = body.length == 0 ? MAPPER.createObjectNode() : MAPPER.readTree(body);
      parameters = parameters(exchange.getRequestURI().getRawQuery());
    } catch (IOException | IllegalArgumentException e) {
      return error(400, "the request cannot be read: " + firstLine(e));
    }
    return json.isObject()
        ? api.handle(new ApiRequest(
            exchange.getRequestMethod(), path, parameters, json, header(exchange, "Authorization")))
        : error(400, "the body must be a JSON object");
  }

  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    if (query != null && !query.isEmpty()) {
      for (String pair : query.split("&", -1)) {
        int equals = pair.indexOf('=');
        String name = equals < 0 ? pair : pair.substring(0, equals);
        parameters.put(decode(name), equals < 0 ? "" : decode(pair.substring(equals + 1)));
      }
    }
    return parameters;
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  /** An error as all of the API's are. */
  private static ApiResponse error(int status, String message) {
    return new ApiResponse(status, Map.of("error", Map.of("code", "rejected", "message", message)));
  }

  private static void send(HttpExchange exchange, ApiResponse response) throws IOException {
    byte[] body = MAPPER.writeValueAsBytes(response.body());
    send(exchange, response.status(), "application/json", body);
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] content)
      throws IOException {
    byte[] body = content;
    exchange.getResponseHeaders().set("Content-Type", type);
    if (body.length >= COMPRESS_FROM_BYTES
        && header(exchange, "Accept-Encoding").contains("gzip")) {
      exchange.getResponseHeaders().set("Content-Encoding", "gzip");
      body = compressed(body);
    }
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, head || body.length == 0 ? -1 : body.length);
    if (!head) {
      exchange.getResponseBody().write(body);
    }
  }

  private static byte[] compressed(byte[] body) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 4);
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(body);
    }
    return out.toByteArray();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
