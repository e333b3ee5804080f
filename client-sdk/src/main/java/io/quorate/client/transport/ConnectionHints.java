package io.quorate.client.transport;

import io.grpc.Status;
import io.quorate.model.HostNames;
import java.util.Locale;

/** Explains failed connections, in particular when only one side uses TLS. Pure. */
final class ConnectionHints {
  /**
   * A TLS alert in the error message of an HTTP/2 client without TLS: record type 21, version 3.x.
   */
  private static final String ALERT_AS_PLAIN = "1503";

  private static final String REQUIRES_TLS =
      "the server seems to require TLS: set --cacert, or --cert-file and --key-file on a server";

  private ConnectionHints() {}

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
      }
    }
    if (status.getCode() != Status.Code.UNAVAILABLE) {
      return message;
    }
    if (message.contains(HostNames.UNRESOLVED)) {
      return status.getCode() + " " + HostNames.UNRESOLVED;
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateChains.DefectException) {
        return message + " (in the server's chain, " + cause.getMessage() + ")";
      }
    }
    String hint = tls ? ofTls(reasons(status)) : ofPlain(reasons(status));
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

  private static String ofTls(String reasons) {
    if (reasons.contains("not an ssl/tls record") || reasons.contains("wrong_version_number")) {
      return "the server does not use TLS: remove the TLS options";
    }
    if (reasons.contains("unable to find valid certification path")
        || reasons.contains("certificate_verify_failed")
        || reasons.contains("pkix")) {
      return "the server's certificate is not signed by a trusted authority: check --cacert, or --trusted-ca-file and --peer-trusted-ca-file on a server";
    }
    if (reasons.contains("no subject alternative names") || reasons.contains("no name matching")) {
      return "the server's certificate is not valid for this address";
    }
    if (reasons.contains("certificate is revoked")) {
      return "the server's certificate is revoked";
    }
    if (reasons.contains("protocol_version") || reasons.contains("unsupported_protocol")) {
      return "the two sides have no version of TLS in common: check --tls-min-version and --tls-max-version";
    }
    // The other side reported the failure as a TLS alert.
    if (reasons.contains("alert") || reasons.contains("handshake_failure")) {
      return "the server requires a client certificate signed by its authorities: set --cert and --key"
          + "; if they are set, check the server's revocation lists, --peer-cert-allowed-cn and --cipher-suites"
          + "; if only one side has an Ed25519 or P-521 key, start the other with -D"
          + SslContexts.JDK_PROPERTY
          + "=true";
    }
    return "";
  }
}
