package io.quorate.cli.etcd;

import io.quorate.cli.text.Quantities;
import io.quorate.model.KeepAlive;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The table of the settings of etcd 3.4 to 3.6. Each one is applied, harmless for a stated reason,
 * or refused with what to use instead. Flags, variables and files all pass it. Names have no
 * leading dashes. Pure.
 */
final class EtcdFlags {
  /** As Go's strconv.ParseBool reads them. */
  private static final String FALSE = "0|f|F|false|False|FALSE";

  private static final String TRUE = "1|t|T|true|True|TRUE";

  /** What a setting becomes. */
  sealed interface Effect {
    /** The value is empty, or asks for what a server does anyway. */
    record Unset() implements Effect {}

    /** The setting is this option of a server. */
    record Applied(String option, String value) implements Effect {}

    /** Without the setting, a server admits no further caller and loses no data. */
    record Harmless(String reason) implements Effect {}

    /** The server must not start. */
    record Refused(String advice) implements Effect {}

    /**
     * The setting is harmless beside this option, which has precedence in etcd, and refused without
     * it.
     */
    record ReplacedBy(String option, String advice) implements Effect {}
  }

  /** @param needsValue whether the flag is invalid without a value */
  private record Rule(Function<String, Effect> effect, boolean needsValue) {}

  /** Settings with which etcd refuses callers, unless their value is false. */
  private static final Set<String> RESTRICTIONS = names("""
      cert-file trusted-ca-file client-cert-auth client-crl-file client-cert-allowed-cn client-cert-allowed-hostname
      peer-cert-file peer-trusted-ca-file peer-crl-file peer-cert-allowed-cn peer-cert-allowed-hostname
      tls-min-version cipher-suites auto-tls peer-auto-tls host-whitelist
      """);

  private static final Map<String, Rule> TABLE = new HashMap<>();

  static {
    addApplied();
    addHarmless();
    addRefused();
  }

  private EtcdFlags() {}

  private static void addApplied() {
    add(Effect.Applied::new, /* needsValue= */ true, """
        name data-dir listen-client-urls listen-client-http-urls advertise-client-urls listen-peer-urls
        initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token cert-file key-file
        trusted-ca-file client-crl-file client-cert-allowed-cn client-cert-allowed-hostname peer-cert-file peer-key-file
        peer-trusted-ca-file peer-crl-file peer-cert-allowed-cn peer-cert-allowed-hostname tls-min-version
        tls-max-version cipher-suites auto-compaction-mode
        """);
    add(
        (name, value) -> new Effect.Applied(name, bool(value)),
        /* needsValue= */ false,
        "client-cert-auth peer-skip-client-san-verification enable-grpc-gateway");
    convert(
        "max-request-bytes max-txn-ops quota-backend-bytes auto-compaction-retention",
        (name, value) -> new Effect.Applied(name, number(value)));
    convert("heartbeat-interval", (name, value) -> withUnit("raft-heartbeat", value, "ms"));
    convert("election-timeout", (name, value) -> withUnit(name, value, "ms"));
    convert("auth-token-ttl", (name, value) -> withUnit(name, value, "s"));
    convert(
        "watch-progress-notify-interval",
        (name, value) -> duration(value).isZero()
            ? new Effect.Unset()
            : new Effect.Applied(name, duration(value).toMillis() + "ms"));
    convert("grpc-keepalive-interval grpc-keepalive-timeout", EtcdFlags::keepAlive);
    convert(
        "listen-metrics-urls",
        (name, urls) -> urls.contains("https://")
            ? new Effect.Refused("it supports only http; the client URLs serve /metrics with TLS")
            : new Effect.Applied("metrics-listen", urls));
  }

  private static void addHarmless() {
    harmless("the Raft log is in the data directory", "wal-dir");
    harmless(
        "Raft logs are truncated automatically",
        "snapshot-count snapshot-catchup-entries snapshot-catch-up-entries max-snapshots max-wals");
    harmless("it tunes etcd's storage engine", """
        backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes
        compaction-batch-limit compaction-sleep-interval memory-mlock stop-grpc-service-on-defrag
        txn-mode-write-with-shared-buffer
        """);
    harmless("writes are always synced", "unsafe-no-fsync");
    harmless(
        "'quorate region check' compares the replicas",
        "initial-corrupt-check corrupt-check-time compact-hash-check-enabled compact-hash-check-time");
    harmless("elections and changes of members always use the safe variant", """
        pre-vote strict-reconfig-check initial-election-tick-advance max-learners
        """);
    harmless("leases have their own rules for a change of the leader", """
        enable-lease-checkpoint enable-lease-checkpoint-persist
        """);
    harmless("it concerns the versions of etcd", """
        downgrade-check-time next-cluster-version-compatible feature-gates
        """);
    harmless("etcd's API v2 is not served", "enable-v2 enable-v2v3 v2-deprecation");
    harmless("a server limits requests by their memory, and has its own timeouts", """
        max-concurrent-streams grpc-keepalive-min-time raft-read-timeout raft-write-timeout wait-cluster-ready-timeout
        """);
    harmless("a port can be bound again at once, and by one process only", """
        socket-reuse-port socket-reuse-address
        """);
    add(
        (name, value) -> value.matches("(.*,)?\\s*ttl=.*")
            ? new Effect.Refused(
                "remove ttl=, and set --auth-token-ttl, which counts from the last use of a token")
            : new Effect.Harmless("tokens are signed with the cluster key"),
        /* needsValue= */ false,
        "auth-token");
    harmless("passwords are hashed at a fixed cost", "bcrypt-cost");
    harmless("logs go to standard error, and QUORATE_LOG sets their level", """
        logger log-level log-format log-output log-outputs log-package-levels debug enable-log-rotation
        log-rotation-config-json warning-apply-duration warning-unary-request-duration
        """);
    harmless("a server has its own metrics and traces, and no profiler", """
        metrics enable-pprof enable-distributed-tracing distributed-tracing-address distributed-tracing-service-name
        distributed-tracing-instance-id distributed-tracing-sampling-rate
        """);
    harmless("it belongs to discovery, the proxy or auto-tls, which are not in use", """
        discovery-fallback discovery-proxy discovery-srv-name discovery-dial-timeout discovery-request-timeout
        discovery-keepalive-time discovery-keepalive-timeout discovery-insecure-transport
        discovery-insecure-skip-tls-verify discovery-cert discovery-key discovery-cacert discovery-user
        discovery-password proxy-failure-wait proxy-refresh-interval proxy-dial-timeout proxy-write-timeout
        proxy-read-timeout self-signed-cert-validity
        """);
    harmless("a client port checks no addresses", "client-skip-client-san-verification");
    unless(
        TRUE,
        new Effect.Harmless("a peer port with TLS always requires a certificate"),
        "peer-client-cert-auth");
  }

  private static void addRefused() {
    unless(FALSE, new Effect.Refused("use --rebuild and 'quorate recover'"), "force-new-cluster");
    unless(FALSE, new Effect.ReplacedBy("cert-file", "set --cert-file and --key-file"), "auto-tls");
    unless(
        FALSE,
        new Effect.ReplacedBy(
            "peer-cert-file", "set --peer-cert-file, --peer-key-file and --peer-trusted-ca-file"),
        "peer-auto-tls");
    unless("\\*", new Effect.Refused("restrict HTTP requests in a proxy"), "cors host-whitelist");
    unless("off|false", new Effect.Refused("use 'quorate gateway run'"), "proxy");
    refused(
        "use one --peer-cert-file that is valid for servers and clients",
        "client-cert-file client-key-file peer-client-cert-file peer-client-key-file");
    refused("use --trusted-ca-file", "ca-file");
    refused("use --peer-trusted-ca-file", "peer-ca-file");
    refused(
        "list the servers in --initial-cluster",
        "discovery discovery-srv discovery-endpoints discovery-token discovery-config");
  }

  private static void add(
      BiFunction<String, String, Effect> effect, boolean needsValue, String names) {
    for (String name : names(names)) {
      if (TABLE.put(name, new Rule(value -> effect.apply(name, value), needsValue)) != null) {
        throw new IllegalStateException(name + " has two rules");
      }
    }
  }

  private static void convert(String names, BiFunction<String, String, Effect> effect) {
    add(effect, /* needsValue= */ true, names);
  }

  private static void harmless(String reason, String names) {
    unless("", new Effect.Harmless(reason), names);
  }

  private static void refused(String advice, String names) {
    unless("", new Effect.Refused(advice), names);
  }

  /** @param neutral pattern of the values that have no effect */
  private static void unless(String neutral, Effect effect, String names) {
    add(
        (name, value) -> value.matches(neutral) ? new Effect.Unset() : effect,
        /* needsValue= */ false,
        names);
  }

  private static Set<String> names(String text) {
    return Set.of(text.strip().split("\\s+", -1));
  }

  /** Flags lose this prefix in later versions of etcd. */
  static String stable(String flag) {
    return flag.replaceFirst("^experimental-", "");
  }

  static boolean isKnown(String flag) {
    return TABLE.containsKey(stable(flag));
  }

  /** Returns whether the flag needs a value that the server uses. */
  static boolean needsValue(String flag) {
    return rule(flag).filter(Rule::needsValue).isPresent();
  }

  /** Returns whether etcd refuses callers because of this setting. */
  static boolean restrictsAccess(String flag, String value) {
    return flag.equals("enable-grpc-gateway")
        ? value.matches(FALSE)
        : RESTRICTIONS.contains(flag) && !value.matches(FALSE + "|\\*|");
  }

  private static Optional<Rule> rule(String flag) {
    return Optional.ofNullable(TABLE.get(stable(flag)));
  }

  /** Translates one setting. An unknown one is refused. */
  static Effect translate(String flag, String value) {
    return value.isEmpty()
        ? new Effect.Unset()
        : rule(flag)
            .map(rule -> rule.effect().apply(value))
            .orElse(new Effect.Refused("it is unknown; correct or remove it"));
  }

  private static String bool(String value) {
    return value.matches(FALSE) ? "false" : value.matches(TRUE) ? "true" : value;
  }

  /** Helm writes large integers with an exponent. Any other text stays as it is. */
  private static String number(String value) {
    if (value.matches("0[xX]\\p{XDigit}{1,15}")) {
      return Long.decode(value).toString();
    }
    return value.matches("\\d[\\d_]*(\\.\\d+)?([eE]\\+?\\d{1,2})?")
        ? new BigDecimal(value.replace("_", "")).stripTrailingZeros().toPlainString()
        : value;
  }

  private static Effect withUnit(String option, String value, String unit) {
    String number = number(value);
    return new Effect.Applied(option, number.matches("\\d+") ? number + unit : value);
  }

  /** In etcd's YAML file a duration is a number of nanoseconds. */
  private static Duration duration(String value) {
    String number = number(value);
    return number.matches("\\d{1,18}")
        ? Duration.ofNanos(Long.parseLong(number))
        : Quantities.duration(value);
  }

  private static Effect keepAlive(String name, String value) {
    Duration wanted = duration(value);
    KeepAlive nearest = KeepAlive.within(wanted, wanted);
    Duration time = name.endsWith("interval") ? nearest.interval() : nearest.timeout();
    return wanted.isZero() || time.compareTo(wanted) < 0
        ? new Effect.Harmless(
            "servers detect each other's failure by these pings, so they cannot be disabled or take hours")
        : new Effect.Applied(name, time.toMillis() + "ms");
  }
}
