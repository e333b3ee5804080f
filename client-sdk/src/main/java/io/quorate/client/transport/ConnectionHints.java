package io.quorate.client.transport;

import io.grpc.Status;
import io.quorate.model.HostNames;
import java.net.ConnectException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Explains failed connections, in particular when only one side uses TLS. Pure. */
final class ConnectionHints {
  /**
   * A TLS alert in the error message of an HTTP/2 client without TLS: record type 21, version 3.x.
   */
  private static final String ALERT_AS_PLAIN = "1503";

  private static final String REQUIRES_TLS =
      "the server seems to require TLS: set --cacert, or --cert-file and --key-file on a server";

  /** The errors of BoringSSL and the JDK that have one cause. An alert comes from the server. */
  private static final List<Map.Entry<Pattern, String>> MEANINGS = List.of(
      meaning(
          "not an ssl/tls record|wrong_version_number",
          "the server does not use TLS, so remove the TLS options"),
      meaning(
          "certificate_required",
          "the server requires a client certificate, so set --cert and --key"),
      meaning(
          "certificate_expired",
          "the server has refused this side's certificate, which has expired or is not valid yet"),
      meaning(
          "protocol_version|unsupported_protocol",
          "the two sides have no version of TLS in common"),
      meaning(
          "key_usage_bit_incorrect",
          "the server's certificate lacks the key usage digitalSignature, so reissue it, or start this side with -D"
              + SslContexts.JDK_PROPERTY + "=true"),
      meaning("alert", "the server has refused the connection, and its log has the cause"));

  private ConnectionHints() {}

  private static Map.Entry<Pattern, String> meaning(String error, String text) {
    return Map.entry(Pattern.compile(error, Pattern.CASE_INSENSITIVE), text);
  }

  /** Returns the cause of a failed handshake at a port, for its log. */
  static String ofHandshake(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "the caller's " + cause.getMessage();
      }
    }
    String error = String.valueOf(failure.getMessage()).replaceFirst(".*OPENSSL_internal:", "");
    return error.contains("KEY_USAGE_BIT_INCORRECT")
        ? "the caller's certificate lacks the key usage digitalSignature: reissue it, or start this process with -D"
            + SslContexts.JDK_PROPERTY + "=true"
        : error;
  }

  /** Returns the status of a failed call in one line, with a hint if the cause is known. */
  static String explain(Status status, boolean tls) {
    String message = status.getDescription() == null
        ? status.getCode().name()
        : status.getCode() + " " + status.getDescription().lines().findFirst().orElse("");
    if (status.getCode() == Status.Code.UNIMPLEMENTED
        && message.contains("PlacementService/Members")) {
      return "this is the port of etcd, a gateway or a store of an earlier release, not of a placement driver: use the client port of a server, or the port of a placement driver";
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof IncompatibleClassChangeError || cause instanceof NoClassDefFoundError) {
        return message + " (" + cause
            + ": the application's libraries do not fit together; depend on quorate-client-sdk-shaded, or import one io.grpc:grpc-bom)";
      } else if (cause instanceof ConnectException) {
        return message + " (no connection: check that it is running and that its address is right)";
      }
    }
    if (status.getCode() != Status.Code.UNAVAILABLE) {
      return message;
    }
    if (message.contains(HostNames.UNRESOLVED)) {
      return status.getCode() + " " + HostNames.UNRESOLVED;
    }
    String hint = tls ? ofTls(status) : ofPlain(reasons(status));
    return hint.isEmpty() ? message : message + " (" + hint + ")";
  }

  /** Returns all messages of the failure in lower case. */
  private static String reasons(Status status) {
    StringBuilder all = new StringBuilder(String.valueOf(status.getDescription()));
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      all.append(' ').append(cause);
    }
    return all.toString().toLowerCase(Locale.ROOT);
  }

  private static String ofPlain(String reasons) {
    boolean alert = reasons.contains("not settings") && reasons.contains(ALERT_AS_PLAIN);
    if (alert || reasons.contains("network closed for unknown reason")) {
      return REQUIRES_TLS;
    }
    // A server that rejects the first bytes resets the connection if more bytes follow.
    if (reasons.contains("connection reset")
        || reasons.contains("broken pipe")
        || reasons.contains("closedchannelexception")) {
      return "connection reset; unless it has stopped, " + REQUIRES_TLS;
    }
    return "";
  }

  /**
   * Returns what this side has found in the server's certificate, or else the error of the TLS
   * library.
   */
  private static String ofTls(Status status) {
    String found = "";
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "the server's " + cause.getMessage();
      }
      found = found.isEmpty() && cause instanceof SSLException
          ? String.valueOf(cause.getMessage())
          : found;
    }
    String error =
        found.replaceFirst(".*OPENSSL_internal:", "").lines().findFirst().orElse("");
    String known = MEANINGS.stream()
        .filter(meaning -> meaning.getKey().matcher(error).find())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("");
    return error.isEmpty()
        ? ""
        : (known.isEmpty() ? "TLS has failed" : known) + ": "
            + error.substring(0, Math.min(error.length(), 80));
  }
}
