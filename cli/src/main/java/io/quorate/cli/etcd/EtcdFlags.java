package io.quorate.cli.etcd;

import io.quorate.cli.text.Quantities;
import io.quorate.model.KeepAlive;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Decides what each setting of etcd 3.4 to 3.6 means for a server. Names have no leading dashes. Pure. */
final class EtcdFlags {
  /** Options of a server with the same name and values. */
  private static final Set<String> SAME = names("""
      name data-dir listen-client-urls advertise-client-urls listen-peer-urls initial-advertise-peer-urls
      initial-cluster initial-cluster-state initial-cluster-token cert-file key-file trusted-ca-file
      client-crl-file peer-cert-file peer-key-file peer-trusted-ca-file peer-crl-file peer-cert-allowed-cn
      tls-min-version tls-max-version cipher-suites auto-compaction-mode auto-compaction-retention
      max-request-bytes max-txn-ops quota-backend-bytes
      """);

  /** Settings that tune parts which a server does not have, or whose safer value always applies. */
  private static final Set<String> WITHOUT_EFFECT = names("""
      wal-dir snapshot-count snapshot-catchup-entries max-snapshots max-wals max-learners backend-batch-interval
      backend-batch-limit backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes compaction-batch-limit
      compaction-sleep-interval compact-hash-check-time corrupt-check-time downgrade-check-time feature-gates
      max-concurrent-streams grpc-keepalive-min-time raft-read-timeout raft-write-timeout auth-token bcrypt-cost
      self-signed-cert-validity metrics logger log-level log-format log-output log-outputs log-package-levels
      log-rotation-config-json warning-apply-duration warning-unary-request-duration v2-deprecation enable-v2v3
      discovery-fallback discovery-proxy discovery-srv-name proxy-failure-wait proxy-refresh-interval
      proxy-dial-timeout proxy-write-timeout proxy-read-timeout wait-cluster-ready-timeout
      distributed-tracing-address distributed-tracing-service-name distributed-tracing-instance-id
      distributed-tracing-sampling-rate initial-election-tick-advance strict-reconfig-check pre-vote enable-v2
      enable-pprof enable-grpc-gateway enable-log-rotation enable-distributed-tracing enable-lease-checkpoint
      enable-lease-checkpoint-persist initial-corrupt-check compact-hash-check-enabled debug memory-mlock
      socket-reuse-port socket-reuse-address unsafe-no-fsync peer-skip-client-san-verification
      stop-grpc-service-on-defrag txn-mode-write-with-shared-buffer next-cluster-version-compatible
      """);

  private static final String USE_LIST = "list the servers in --initial-cluster";
  private static final String USE_PROXY = "restrict HTTP requests in a proxy";
  private static final String USE_ONE_CERTIFICATE =
      "use one --peer-cert-file that is valid for servers and clients";

  /** Settings that must not be ignored, with what to do instead. */
  private static final Map<String, String> REFUSED = Map.ofEntries(
      Map.entry("force-new-cluster", "use --rebuild and 'quorate recover'"),
      Map.entry("auto-tls", "set --cert-file and --key-file"),
      Map.entry(
          "peer-auto-tls", "set --peer-cert-file, --peer-key-file and --peer-trusted-ca-file"),
      Map.entry(
          "client-cert-allowed-hostname", "restrict the clients by --trusted-ca-file, or by users"),
      Map.entry("peer-cert-allowed-hostname", "use --peer-cert-allowed-cn"),
      Map.entry("client-cert-file", USE_ONE_CERTIFICATE),
      Map.entry("client-key-file", USE_ONE_CERTIFICATE),
      Map.entry("peer-client-cert-file", USE_ONE_CERTIFICATE),
      Map.entry("peer-client-key-file", USE_ONE_CERTIFICATE),
      Map.entry("client-cert-allowed-cn", "restrict the clients by --trusted-ca-file, or by users"),
      Map.entry("ca-file", "use --trusted-ca-file"),
      Map.entry("peer-ca-file", "use --peer-trusted-ca-file"),
      Map.entry("cors", USE_PROXY),
      Map.entry("host-whitelist", USE_PROXY),
      Map.entry(
          "listen-client-http-urls", "add them to --listen-client-urls, which serve gRPC and HTTP"),
      Map.entry("discovery", USE_LIST),
      Map.entry("discovery-srv", USE_LIST),
      Map.entry("discovery-endpoints", USE_LIST),
      Map.entry("discovery-token", USE_LIST),
      Map.entry("proxy", "use 'quorate gateway run'"));

  /** As Go's strconv.ParseBool reads them. */
  private static final String FALSE = "0|f|F|false|False|FALSE";

  private static final String TRUE = "1|t|T|true|True|TRUE";

  /**
   * What a setting becomes.
   *
   * @param options of the server, by name
   * @param warning continues a sentence that begins with the setting; empty if there is none
   */
  record Effect(Map<String, String> options, String warning) {
    static final Effect NONE = new Effect(Map.of(), "");
    static final Effect IGNORED = new Effect(Map.of(), "has no effect");

    static Effect option(String name, String value) {
      return new Effect(Map.of(name, value), "");
    }
  }

  private static final Map<String, Function<String, Effect>> CONVERTED = Map.of(
      "heartbeat-interval", value -> Effect.option("raft-heartbeat", withUnit(value, "ms")),
      "election-timeout", value -> Effect.option("election-timeout", withUnit(value, "ms")),
      "auth-token-ttl", value -> Effect.option("auth-token-ttl", withUnit(value, "s")),
      "watch-progress-notify-interval",
          value -> duration(value).isZero()
              ? Effect.NONE
              : Effect.option("watch-progress-notify-interval", duration(value).toMillis() + "ms"),
      "grpc-keepalive-interval", value -> keepAlive("grpc-keepalive-interval", value),
      "grpc-keepalive-timeout", value -> keepAlive("grpc-keepalive-timeout", value),
      "listen-metrics-urls", EtcdFlags::metrics,
      // With false, etcd still requires certificates if it has --trusted-ca-file. So does a server
      // without the option.
      "client-cert-auth",
          value -> value.matches(FALSE)
              ? Effect.NONE
              : Effect.option("client-cert-auth", value.matches(TRUE) ? "true" : value),
      // A peer port with TLS always requires a certificate.
      "peer-client-cert-auth", value -> value.matches(TRUE) ? Effect.NONE : Effect.IGNORED);

  private EtcdFlags() {}

  private static Set<String> names(String text) {
    return Set.of(text.strip().split("\\s+", -1));
  }

  /** Flags lose this prefix in later versions of etcd. */
  private static String stable(String flag) {
    return flag.replaceFirst("^experimental-", "");
  }

  static boolean isKnown(String flag) {
    String name = stable(flag);
    return SAME.contains(name)
        || CONVERTED.containsKey(name)
        || WITHOUT_EFFECT.contains(name)
        || REFUSED.containsKey(name);
  }

  /** Returns whether the flag needs a value that the server uses. */
  static boolean needsValue(String flag) {
    return (SAME.contains(flag) || CONVERTED.containsKey(stable(flag)))
        && !flag.endsWith("cert-auth");
  }

  /**
   * Translates one setting.
   *
   * @throws IllegalArgumentException if it is refused; the message continues a sentence that begins with the setting
   */
  static Effect translate(String flag, String value) {
    String name = stable(flag);
    if (value.isEmpty()) {
      return Effect.NONE;
    }
    if (SAME.contains(name)) {
      return Effect.option(name, value);
    }
    Function<String, Effect> conversion = CONVERTED.get(name);
    if (conversion != null) {
      return conversion.apply(value);
    }
    String advice = REFUSED.get(name);
    if (advice == null) {
      return WITHOUT_EFFECT.contains(name)
          ? Effect.IGNORED
          : new Effect(Map.of(), "is unknown and has no effect");
    }
    if (value.matches(FALSE + "|off|\\*")) {
      return Effect.NONE;
    }
    throw new IllegalArgumentException("is not supported: " + advice);
  }

  private static String withUnit(String value, String unit) {
    return value.matches("\\d+") ? value + unit : value;
  }

  /** In etcd's YAML file a duration is a number of nanoseconds. */
  private static Duration duration(String value) {
    return value.matches("\\d{1,18}")
        ? Duration.ofNanos(Long.parseLong(value))
        : Quantities.duration(value);
  }

  /** Servers also detect each other's failure by these pings, so they cannot be disabled or take hours. */
  private static Effect keepAlive(String name, String value) {
    Duration time = duration(value);
    return KeepAlive.within(time, time).timeout().equals(time)
        ? Effect.option(name, time.toMillis() + "ms")
        : Effect.IGNORED;
  }

  private static Effect metrics(String urls) {
    if (urls.contains("https://")) {
      throw new IllegalArgumentException(
          "supports only http: the client URLs serve /metrics with TLS");
    }
    String first = urls.split(",", -1)[0];
    return new Effect(
        Map.of("metrics-listen", first),
        first.equals(urls) ? "" : "has no effect except for " + first);
  }
}
