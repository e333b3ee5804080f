package io.quorate.cli;

import io.quorate.cli.etcd.EtcdSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;

/** Names Quorate's counterparts of etcd's server options and environment variables. Pure. */
final class EtcdNames {

  /** Quorate's options for each of etcd's. The first one that the command has is named. */
  private static final Map<String, List<String>> RENAMED = Map.ofEntries(
      Map.entry("config-file", List.of("config")),
      Map.entry("listen-client-urls", List.of("listen")),
      Map.entry("advertise-client-urls", List.of("advertise")),
      Map.entry("listen-peer-urls", List.of("peer-listen", "listen")),
      Map.entry("initial-advertise-peer-urls", List.of("peer-advertise", "advertise")),
      Map.entry("initial-cluster", List.of("peers", "pd")),
      Map.entry("listen-metrics-urls", List.of("metrics-listen")),
      Map.entry("heartbeat-interval", List.of("raft-heartbeat")),
      Map.entry("quota-backend-bytes", List.of("disk-reserve")),
      Map.entry("max-concurrent-streams", List.of("max-stream-requests")),
      Map.entry("experimental-watch-progress-notify-interval", List.of("watch-progress")));

  /** Advice that differs from that for a server. */
  private static final Map<String, String> REMOVED = Map.ofEntries(
      Map.entry(
          "name",
          "remove it, a store receives its id from the cluster and a placement driver from --id"),
      Map.entry(
          "initial-cluster-state",
          "remove it, a store with an empty data directory joins the cluster"),
      Map.entry("initial-cluster-token", "remove it, a cluster generates its id"),
      Map.entry("log-level", "set QUORATE_LOG"),
      Map.entry("listen-client-http-urls", "use 'quorate server run'"),
      Map.entry("enable-grpc-gateway", "use 'quorate server run'"),
      Map.entry(
          "client-transport-security",
          "use cert-file, key-file and trusted-ca-file without a section"),
      Map.entry(
          "peer-transport-security",
          "use peer-cert-file, peer-key-file and peer-trusted-ca-file without a section"),
      Map.entry("auth-token", "use --cluster-key"),
      Map.entry("force-new-cluster", "use 'quorate recover'"));

  private static final Map<String, String> CLIENT_VARIABLES = Map.of(
      "ETCDCTL_ENDPOINTS", "QUORATE_PD",
      "ETCDCTL_CACERT", "QUORATE_CACERT",
      "ETCDCTL_CERT", "QUORATE_CERT",
      "ETCDCTL_KEY", "QUORATE_KEY",
      "ETCDCTL_USER", "QUORATE_USER",
      "ETCDCTL_PASSWORD", "QUORATE_PASSWORD");

  private EtcdNames() {}

  /**
   * Returns what to do instead of using an option of etcd; empty if the name is not known.
   *
   * @param dashes prefix of the options in the advice
   */
  static Optional<String> advice(String name, CommandSpec command, String dashes) {
    List<String> options = RENAMED.get(name);
    if (options == null) {
      return Optional.ofNullable(REMOVED.get(name)).or(() -> EtcdSettings.advice(name));
    }
    return Optional.of(options.stream()
        .filter(option -> command.findOption("--" + option) != null)
        .findFirst()
        .map(option -> "use " + dashes + option)
        .orElse("use " + dashes + options.get(0) + " of another kind of server"));
  }

  /** Returns a warning for each variable that would configure an etcd server. */
  static List<String> serverWarnings(Map<String, String> environment, CommandSpec command) {
    return environment.keySet().stream()
        .filter(variable -> EtcdSettings.flagOf(variable).isPresent())
        .sorted()
        .map(variable -> variable + " is ignored: " + variableAdvice(variable, command))
        .toList();
  }

  /**
   * Refuses the start of a process that reads no variables of etcd, if one of them would keep
   * callers out.
   *
   * @param isSet whether the command line or its file has this option
   * @throws IllegalArgumentException with the option to use instead
   */
  static void requireNoLostRestriction(
      Map<String, String> environment, CommandSpec command, Predicate<String> isSet) {
    new TreeMap<>(environment).forEach((variable, value) -> {
      if (EtcdSettings.flagOf(variable)
          .filter(name -> EtcdSettings.restrictsAccess(name, value) && !isSet.test("--" + name))
          .isPresent()) {
        throw new IllegalArgumentException(variable + " restricts access, but '"
            + command.qualifiedName() + "' does not read it: unset it, or "
            + variableAdvice(variable, command));
      }
    });
  }

  private static String variableAdvice(String variable, CommandSpec command) {
    String name = EtcdSettings.flagOf(variable).orElseThrow();
    return command.findOption("--" + name) != null
        ? "use --" + name
        : advice(name, command, "--")
            .orElse("'" + command.qualifiedName() + "' has no such option");
  }

  /** Returns a warning for each variable of etcdctl whose counterpart is not set. */
  static List<String> clientWarnings(Map<String, String> environment) {
    return CLIENT_VARIABLES.entrySet().stream()
        .filter(pair ->
            environment.containsKey(pair.getKey()) && !environment.containsKey(pair.getValue()))
        .map(pair -> pair.getKey() + " is ignored: set " + pair.getValue())
        .sorted()
        .toList();
  }
}
