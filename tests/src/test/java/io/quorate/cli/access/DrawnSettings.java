package io.quorate.cli.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Settings of etcd and certificates, drawn from a seed, and the source from which a process reads
 * them.
 */
final class DrawnSettings {
  /** The one setting that a server may refuse. */
  static final String UNSUPPORTED = "cors";

  private static final String SKIP_ADDRESSES = "experimental-peer-skip-client-san-verification";

  /** Where etcd 3.4 reads the flags that are not at the top of its file. */
  private static final Map<String, String> YAML_KEYS = Map.of(
      "client-crl-file",
      "ClientTLSInfo.CRLFile",
      "client-cert-allowed-hostname",
      "ClientTLSInfo.AllowedHostname",
      "peer-crl-file",
      "PeerTLSInfo.CRLFile",
      "peer-cert-allowed-cn",
      "PeerTLSInfo.AllowedCN",
      "peer-cert-allowed-hostname",
      "PeerTLSInfo.AllowedHostname",
      SKIP_ADDRESSES,
      "PeerTLSInfo.SkipClientSANVerify");

  enum Source {
    FLAGS,
    VARIABLES,
    MIXED,
    YAML,
    YAML_WITH_MERGE,
    /** The file of {@code --config}. etcd receives flags. */
    PROPERTIES
  }

  /** How a process receives the settings. */
  record Start(List<String> arguments, Map<String, String> environment) {}

  final Certificates clients;
  final Certificates peers;
  final int base;
  private final SplittableRandom random;
  private final Path directory;
  private final Source source;
  private final String algorithm;
  private final Map<String, String> tls = new LinkedHashMap<>();
  private final Map<String, String> others = new LinkedHashMap<>();

  /** @param base the client port; the peer port and two for metrics follow */
  DrawnSettings(long seed, Path directory, int base) throws Exception {
    this.random = new SplittableRandom(seed);
    this.directory = directory;
    this.base = base;
    source = Source.values()[(int) (seed % Source.values().length)];
    String curve = "ec -pkeyopt ec_paramgen_curve:";
    algorithm = oneOf(
        curve + "P-256", curve + "P-256", curve + "P-384", curve + "P-521", "rsa:2048", "ed25519");
    clients = new Certificates(directory.resolve("clients"), algorithm, "alice");
    peers = new Certificates(directory.resolve("peers"), algorithm, "node");
    drawTls();
    drawOthers();
  }

  private String oneOf(String... values) {
    return values[random.nextInt(values.length)];
  }

  private void drawTls() throws IOException {
    tls.put("cert-file", clients.file("own.crt").toString());
    tls.put("key-file", clients.file("leaf.key").toString());
    tls.put("peer-cert-file", peers.file("own.crt").toString());
    tls.put("peer-key-file", peers.file("leaf.key").toString());
    Path ofClients = clients.file("trusted.pem");
    Path ofPeers = peers.file("trusted.pem");
    boolean demanding = random.nextInt(8) > 0;
    boolean shared = !demanding || random.nextInt(4) == 0;
    if (shared) {
      String both = Files.readString(ofClients) + Files.readString(ofPeers);
      Files.writeString(ofClients, both);
      Files.writeString(ofPeers, both);
    }
    tls.put("peer-trusted-ca-file", ofPeers.toString());
    // A revoked certificate is refused at both ports, which is stricter than etcd if both accept
    // its authority.
    if (!shared) {
      tls.put("client-crl-file", oneOf("", clients.file("revoked.crl").toString()));
      tls.put("peer-crl-file", oneOf("", peers.file("revoked.crl").toString()));
    }
    if (demanding) {
      tls.put("trusted-ca-file", ofClients.toString());
      tls.put("client-cert-auth", oneOf("true", "true", "true", "false", ""));
      tls.put("client-cert-allowed-hostname", oneOf("", "", "", "localhost"));
    }
    switch (random.nextInt(4)) {
      case 0, 1 -> tls.put("peer-cert-allowed-cn", "node");
      case 2 -> tls.put("peer-cert-allowed-hostname", oneOf("localhost", "127.0.0.1"));
      default -> {}
    }
    tls.put(SKIP_ADDRESSES, oneOf("", "", "false", "true"));
    tls.values().removeIf(String::isEmpty);
  }

  private void drawOthers() {
    String peer = "https://127.0.0.1:" + (base + 1);
    others.put("name", "m1");
    others.put("listen-client-urls", "https://127.0.0.1:" + base);
    others.put("advertise-client-urls", "https://" + rarely("0.0.0.0", "127.0.0.1") + ":" + base);
    others.put("listen-peer-urls", peer.replace("127.0.0.1", rarely("localhost", "127.0.0.1")));
    others.put("initial-advertise-peer-urls", peer);
    others.put("initial-cluster", "m1=" + peer);
    others.put(
        "listen-metrics-urls",
        "http://127.0.0.1:" + (base + 2) + oneOf("", ",http://127.0.0.1:" + (base + 3)));
    others.put("peer-client-cert-auth", oneOf("true", "false", ""));
    others.put("enable-grpc-gateway", oneOf("true", "false"));
    others.put("auto-tls", rarely("true", ""));
    others.put("auto-compaction-mode", rarely("revision", ""));
    others.put("quota-backend-bytes", isYaml() ? rarely("8.589934592e+09", "") : "8589934592");
    others.put("snapshot-count", oneOf("10000", ""));
    others.put(UNSUPPORTED, rarely("https://example.test", "*"));
    others.values().removeIf(String::isEmpty);
  }

  private String rarely(String rare, String usual) {
    return random.nextInt(8) == 0 ? rare : usual;
  }

  private boolean isYaml() {
    return source == Source.YAML || source == Source.YAML_WITH_MERGE;
  }

  boolean hasUnsupported() {
    return !"*".equals(others.get(UNSUPPORTED));
  }

  /** Returns the flags for TLS, which every kind of process has. */
  List<String> tlsFlags() {
    return tls.entrySet().stream()
        .map(each -> "--" + each.getKey() + "=" + each.getValue())
        .toList();
  }

  /** Writes the file of the source, if it has one. */
  Start start(Path data, boolean etcd) throws IOException {
    Map<String, String> all = new TreeMap<>(others);
    all.putAll(tls);
    all.put("data-dir", data.toString());
    if (isYaml()) {
      Path file = Files.writeString(directory.resolve("etcd.yaml"), yaml(all));
      return new Start(List.of("--config-file", file.toString()), Map.of());
    }
    if (source == Source.PROPERTIES && !etcd) {
      Path file = Files.write(
          directory.resolve("server.properties"),
          all.entrySet().stream().map(Object::toString).toList());
      return new Start(List.of("--config", file.toString()), Map.of());
    }
    Start start = new Start(new ArrayList<>(), new HashMap<>());
    all.forEach((name, value) -> {
      if (source == Source.VARIABLES || (source == Source.MIXED && name.length() % 2 == 0)) {
        start.environment().put("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value);
      } else {
        start.arguments().add("--" + name + "=" + value);
      }
    });
    return start;
  }

  private String yaml(Map<String, String> all) {
    StringBuilder text = new StringBuilder();
    Map<String, List<String>> sections = new TreeMap<>();
    all.forEach((name, value) -> {
      String[] path = yamlKey(name).split("\\.", 2);
      String line = path[path.length - 1] + ": " + (value.equals("*") ? "'*'" : value);
      if (path.length == 1) {
        text.append(line).append('\n');
      } else {
        sections.computeIfAbsent(path[0], section -> new ArrayList<>()).add(line);
      }
    });
    sections.forEach((section, lines) -> {
      String mapping = "\n  " + String.join("\n  ", lines) + "\n";
      if (source == Source.YAML_WITH_MERGE && section.startsWith("client-")) {
        // The keys of the section itself win over the merged ones.
        text.append("common: &common").append(mapping).append(section).append(":\n  <<: *common\n");
        lines.stream()
            .filter(line -> line.matches("(cert|key)-file.*"))
            .forEach(line -> text.append("  ").append(line).append('\n'));
      } else {
        text.append(section).append(':').append(mapping);
      }
    });
    return text.toString();
  }

  private static String yamlKey(String flag) {
    if (YAML_KEYS.containsKey(flag)) {
      return YAML_KEYS.get(flag);
    }
    if (!flag.matches(".*(-file|cert-auth|auto-tls)")) {
      return flag;
    }
    return flag.startsWith("peer-")
        ? "peer-transport-security." + flag.substring("peer-".length())
        : "client-transport-security." + flag;
  }

  @Override
  public String toString() {
    return (source + ", " + algorithm + ", " + tls + ", " + others).replace(directory + "/", "");
  }
}
