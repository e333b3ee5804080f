package io.quorate.cli.local;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;

/** Reads the page {@code /health} of a local process. Blocks the caller's thread. */
public final class HealthPage {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private HealthPage() {}

  /**
   * Returns the failure that the process reports, or why it does not respond; empty if it is
   * healthy.
   */
  public static String problem(String address, String query) {
    URI page = URI.create("http://" + address + "/health?" + query);
    try {
      HttpURLConnection request = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
      request.setConnectTimeout((int) TIMEOUT.toMillis());
      request.setReadTimeout((int) TIMEOUT.toMillis());
      boolean good = request.getResponseCode() == HttpURLConnection.HTTP_OK;
      try (InputStream body = good ? request.getInputStream() : request.getErrorStream()) {
        String reason = body == null ? "" : MAPPER.readTree(body).path("reason").asText();
        return good || !reason.isEmpty() ? reason : "unhealthy";
      }
    } catch (IOException e) {
      return "no response from " + page + ": " + e.getMessage();
    }
  }
}
