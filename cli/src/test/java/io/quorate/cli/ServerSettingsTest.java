package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TlsPolicy;
import io.quorate.gateway.http.Protocols;
import io.quorate.model.HostPort;
import io.quorate.server.ServerConfig;
import io.quorate.store.StoreConfig;
import io.quorate.store.listen.ListenAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server makes of etcd's flags, variables and YAML file. */
class ServerSettingsTest {
  @TempDir
  private Path directory;

  private final List<String> warnings = new ArrayList<>();

  private ServerConfig parse(String line, Map<String, String> environment) {
    return ServerLines.parse(line, environment, warnings::add);
  }

  private static StoreConfig store(ServerConfig config) {
    return config.stores().apply(Endpoint.parseList("pd:1"));
  }

  @Test
  void defaultsAreThoseOfEtcd() {
    ServerConfig config =
        parse("-name one", Map.of("ETCD_SERVICE_HOST", "x", "ETCD_CONFIG_FILE", ""));

    assertThat(config.dataDir()).hasFileName("one.etcd");
    assertThat(config.cluster().initial()).isEqualTo(Map.of(1L, "localhost:2380"));
    assertThat(warnings).isEmpty();
  }

  @Test
  void anEighthServerStartsWithTheVariablesOfMemberAdd() {
    Map<String, String> printed = new HashMap<>(Map.of(
        "ETCD_NAME", "m8",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://m8:2380",
        "ETCD_INITIAL_CLUSTER_STATE", "existing",
        "ETCD_INITIAL_CLUSTER",
            IntStream.rangeClosed(1, 8)
                .mapToObj(number -> "m" + number + "=http://m" + number + ":2380")
                .collect(Collectors.joining(","))));

    assertThat(parse("", printed).cluster().initial()).hasSize(8).containsValue("m8:2380");
    printed.put("ETCD_INITIAL_CLUSTER_STATE", "new");
    assertThatThrownBy(() -> parse("", printed)).hasMessageContaining("more than 7 servers");
  }

  @Test
  void flagsComeBeforeTheFileAndTheFileBeforeVariables() throws Exception {
    Path file =
        Files.writeString(directory.resolve("server.properties"), "data-dir=/own\nname=c\n");
    ServerConfig config = parse(
        "--name=b --pre-vote --election-timeout 500 --config " + file,
        Map.of(
            "ETCD_NAME",
            "a",
            "ETCD_DATA_DIR",
            "/var/lib/etcd/default",
            "ETCD_INITIAL_CLUSTER",
            "c=http://c:1,b=http://b_1:1,a=http://a:1",
            "ETCD_AUTH_TOKEN_TTL",
            "30",
            "ETCD_GRPC_KEEPALIVE_INTERVAL",
            "2h",
            "ETCD_MAX_TXN_OPS",
            "500",
            "ETCD_MAX_REQUEST_BYTES",
            "2097152",
            "ETCD_NAMES",
            "x"));

    assertThat(config.dataDir()).isEqualTo(Path.of("/own"));
    assertThat(config.cluster().self()).isEqualTo("b_1:1");
    assertThat(config.cluster().initial().values()).containsExactly("a:1", "b_1:1", "c:1");
    assertThat(config.options()).containsEntry("auth-token-ttl", "30s");
    assertThat(config.engine().region().maxTxnOperations()).isEqualTo(500);
    assertThat(store(config).limits().requestBytes()).isEqualTo(2 << 20);
    assertThat(store(config).raft().electionTimeout()).hasMillis(500);
    assertThat(warnings)
        .satisfiesExactly(
            warning -> assertThat(warning).startsWith("--pre-vote has no effect: elections"),
            warning ->
                assertThat(warning).isEqualTo("ETCD_DATA_DIR has no effect: --data-dir is set"),
            warning ->
                assertThat(warning).startsWith("ETCD_GRPC_KEEPALIVE_INTERVAL has no effect: "),
            warning -> assertThat(warning)
                .isEqualTo("ETCD_NAMES has no effect: it is no setting of etcd"));
  }

  @Test
  void yamlFileReplacesFlagsAndVariables() throws Exception {
    Path file = Files.writeString(directory.resolve("etcd.yml"), """
        name: 'a'
        data-dir:
        heartbeat-interval: 50
        quota-backend-bytes: 0
        listen-client-urls: http://127.0.0.1:2379,https://a:2379
        listen-peer-urls: https://a:2380
        cors:
        proxy: 'off'
        force-new-cluster: false
        log-outputs: [stderr]
        experimental-watch-progress-notify-interval: 5000000000
        client-transport-security:
          cert-file: a.crt
          key-file: a.key
          client-cert-auth: false
          trusted-ca-file: clients.crt
          auto-tls: false
        peer-transport-security:
          trusted-ca-file: peers.crt
          allowed-cn: [a, b]
        """);
    ServerConfig config =
        parse("--name=b --labels zone=z --config-file " + file, Map.of("ETCD_DATA_DIR", "/d"));

    assertThat(config.dataDir()).hasFileName("a.etcd");
    assertThat(config.clients().get(0).tls()).isEmpty();
    assertThat(config.clients().get(1).tls().orElseThrow().demanding())
        .as("as in etcd, the authority alone requires certificates")
        .isTrue();
    assertThat(config.peers().get(0).tls().orElseThrow().policy())
        .isEqualTo(TlsPolicy.builder()
            .allowedCommonNames(List.of("a", "b"))
            .checksAddress(true)
            .build());
    assertThat(store(config).addresses().advertisedClient()).contains(new HostPort("a", 2379));
    assertThat(store(config).watchProgress()).hasSeconds(5);
    assertThat(store(config).raft().heartbeat()).hasMillis(50);
    assertThat(store(config).labels()).containsKey("zone");
    assertThat(String.join("\n", warnings))
        .contains("--name has no effect", "ETCD_DATA_DIR has no effect", "log-outputs in ");
  }

  private ServerConfig parseYaml(String text) throws IOException {
    return parse(
        "--config-file " + Files.writeString(directory.resolve("etcd.yml"), text), Map.of());
  }

  @Test
  void yamlIsResolvedAsEtcdResolvesIt() throws Exception {
    ServerConfig config = parseYaml("""
        name: 010
        listen-client-urls: https://a:2379
        quota-backend-bytes: 8.589934592e+09
        enable-grpc-gateway: no
        socket-options: {reuse-port: true}
        discovery-config: {discovery-token: ''}
        common: &tls {trusted-ca-file: &ca ca.crt, client-cert-auth: yes, cert-file: b.crt}
        Client-Transport-Security:
          <<: *tls
          cert-file: a.crt
          key-file: *ca
        ClientTLSInfo:
          CRLFile: revoked
        ---
        """);

    ListenerTls tls = config.clients().get(0).tls().orElseThrow();
    assertThat(tls.namesUsers()).isTrue();
    assertThat(tls.identity())
        .isEqualTo(new TlsConfig.Identity(Path.of("a.crt"), Path.of("ca.crt")));
    assertThat(tls.policy())
        .isEqualTo(
            TlsPolicy.builder().revokedSerials(List.of(Path.of("revoked"))).build());
    assertThat(config.clients().get(0).protocols().json()).isFalse();
    assertThat(config.dataDir()).hasFileName("010.etcd");
    assertThat(config.options()).containsEntry("quota-backend-bytes", Long.toString(8L << 30));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {client-transport-securty: {cert-file: a}} | client-transport-securty in
      {client-transport-security: {name: a}} | client-transport-security.name in
      {client-transport-security: [a]} | it is unknown
      {ClientTLSInfo: &a {MinVersion: 772}} | ClientTLSInfo.MinVersion in
      {discovery-config: {discovery-token: a}} | --initial-cluster
      {name: {a: b}} | use a single value
      {name: &a [*a]} | refers to itself
      {cert-file: a, client-transport-security: {cert-file: b}} | different values
      {a: &a {name: a}, name: b, <<: *a} | overrides earlier keys
      {peer-skip-client-san-verification: true} | etcd ignores there
      {peer-transport-security: {auto-tls: on}} | set --peer-cert-file
      {name: !!java.io.File [a]} | cannot be read
      """)
  void yamlThatIsNotUnderstoodIsRefused(String text, String message) {
    assertThatThrownBy(() -> parseYaml(text)).hasMessageContaining(message);
  }

  @Test
  void ownFileHasTheSameMeaningAsFlags() throws Exception {
    Path file = Files.writeString(directory.resolve("server.properties"), """
        listen-client-urls=https://a:2379
        cert-file=c
        key-file=k
        trusted-ca-file=a
        client-cert-auth=false
        auto-tls=true
        election-timeout=2000
        heartbeat-interval=50
        """);
    ServerConfig config = parse("--config " + file, Map.of());

    assertThat(config.clients().get(0).tls().orElseThrow().demanding()).isTrue();
    assertThat(store(config).raft().electionTimeout()).hasSeconds(2);
    assertThat(store(config).raft().heartbeat()).hasMillis(50);
    assertThat(warnings)
        .containsExactly("auto-tls in the file of --config has no effect: --cert-file is set");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --listen-peer-urls=http://0.0.0.0:2 | localhost:2379 | 127.0.0.1:2
      --advertise-client-urls=http://0.0.0.0:1 | localhost:1 | localhost:2380
      --listen-client-urls=http://0.0.0.0:1 --advertise-client-urls=http://0.0.0.0:1 --listen-peer-urls=http://a:2 | a:1 | a:2
      --initial-cluster=default=http://0.0.0.0:2 --initial-advertise-peer-urls=http://0.0.0.0:2 | localhost:2379 | 127.0.0.1:2
      --initial-cluster=default=http://localhost:2 --initial-advertise-peer-urls=http://127.0.0.1:2 | localhost:2379 | localhost:2
      --listen-client-urls=http://localhost:1,http://127.0.0.1:1 --auto-compaction-mode=revision | 127.0.0.1:1 | localhost:2380
      """)
  void advertisedAddressesCanBeReached(String line, String client, String peer) {
    ServerConfig config = parse(line, Map.of());

    assertThat(config.clients()).hasSize(1);
    assertThat(store(config).addresses().advertisedClient()).contains(HostPort.parse(client));
    assertThat(config.cluster().self()).isEqualTo(peer);
  }

  @Test
  void separateHttpUrlsTakeHttpFromTheClientUrls() {
    assertThat(
            parse("--listen-client-http-urls=http://127.0.0.1:2382", Map.of()).clients())
        .extracting(ListenAddress::protocols)
        .containsExactly(new Protocols(true, false, true), new Protocols(false, true, true));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --force-new-cluster | --force-new-cluster is not supported: use --rebuild
      --auth-token jwt,pub-key=k,ttl=10s | set --auth-token-ttl
      --peer-auto-tls=true | --peer-auto-tls is not supported
      --client-cert-allowed-hostname a | needs client certificates
      --cors=false | restrict HTTP requests
      --listen-peer-urls=http://0.0.0.0:1 --join=http://a:1 | set --initial-advertise-peer-urls
      --discovery-srv=a | --initial-cluster
      --data-dir --name=a | --data-dir needs a value
      --listen-client-urls=https://a:1 | set --cert-file
      --listen-client-urls=unix://a:1 | use http://HOST:PORT
      --listen-client-urls=http://0.0.0.0:1 | set --advertise-client-urls
      --listen-metrics-urls=https://a:1 | supports only http
      --listen-peer-urls=https://a:1 --cert-file=c --key-file=k | set --peer-trusted-ca-file
      --initial-cluster=default=http://a:1,b=https://b:1 | mix http and https
      --initial-cluster=a=http://localhost:2380 | correct --name
      --initial-cluster=default=http://a:1,b=http://a:1 | under two names
      --initial-cluster=default=http://127.0.0.1:1 --initial-advertise-peer-urls=http://127.0.0.2:1 | use the same URL
      --initial-cluster-state=old | new or existing
      --heartbeat-interval=900 | a third of the election timeout
      --snapshot-cuont=1 | Unknown option
      """)
  void unsafeOrContradictorySettingIsRefused(String line, String message) {
    assertThatThrownBy(() -> parse(line, Map.of())).hasMessageContaining(message);
  }
}
