package io.quorate.cli.local;

import io.quorate.cli.server.InitialRegions;
import io.quorate.cli.text.ConfigLine;
import io.quorate.embedded.PortPlan;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Processes and addresses of a local cluster, as stored in its directory. Pure.
 *
 * @param stores number of stores, at least 1
 * @param pds number of placement drivers: 1, 3 or 5
 * @param basePort client port of the first store
 * @param bootstrapStores number of stores that had to join before the first regions were created
 * @param initialRegions initial regions and replicas
 * @param settings additional options of its processes, written to their configuration files at
 *     creation: {@code pd.NAME} for placement drivers, {@code store.NAME} for stores
 * @param servers whether each store runs in a server, the first ones together with the placement
 *     drivers
 */
public record ClusterLayout(
    int stores,
    int pds,
    int basePort,
    int bootstrapStores,
    InitialRegions initialRegions,
    Map<String, String> settings,
    boolean servers) {
  static final String FILE = "cluster.properties";
  private static final String HOST = "127.0.0.1";
  private static final String PD = "pd.";
  private static final String STORE = "store.";
  private static final String KEY = "cluster-key";

  ClusterLayout(
      int stores, int pds, int basePort, int bootstrapStores, InitialRegions initialRegions) {
    this(stores, pds, basePort, bootstrapStores, initialRegions, Map.of(), /* servers= */ false);
  }

  public ClusterLayout {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      boolean named = setting.getKey().startsWith(PD) || setting.getKey().startsWith(STORE);
      if (!named || (setting.getKey() + setting.getValue()).matches("(?s).*[\\\\\n\r].*")) {
        throw new IllegalArgumentException("'" + setting.getKey() + "=" + setting.getValue()
            + "' is not a valid setting: use pd.NAME=VALUE or store.NAME=VALUE");
      }
    }
    if (stores < 1) {
      throw new IllegalArgumentException(
          "a cluster needs at least one store: set --stores to 1 or more");
    }
    if (pds != 1 && pds != 3 && pds != 5) {
      throw new IllegalArgumentException(
          "a cluster has 1, 3 or 5 placement drivers, not " + pds + ": change --pds");
    }
    if (servers && pds > stores) {
      throw new IllegalArgumentException(
          "each placement driver needs a server: lower --pds, or raise --stores");
    }
    PortPlan ports = new PortPlan(basePort);
    ports.storeMetrics(stores);
    ports.pdMetrics(pds);
  }

  /** Returns the settings that give all processes the cluster key. */
  static Map<String, String> keySettings(Path file) {
    return Map.of(PD + KEY, file.toString(), STORE + KEY, file.toString());
  }

  /** Returns the file of the cluster key, if there is one. */
  Optional<Path> keyFile() {
    return Optional.ofNullable(settings.get(PD + KEY)).map(Path::of);
  }

  ClusterLayout withStores(int more) {
    return new ClusterLayout(
        more, pds, basePort, bootstrapStores, initialRegions, settings, servers);
  }

  /** Returns the additional lines of a placement driver's configuration. */
  String pdSettings() {
    return settings(PD);
  }

  /** Returns the additional lines of a store's configuration. */
  String storeSettings() {
    return settings(STORE);
  }

  private String settings(String kind) {
    StringBuilder lines = new StringBuilder();
    settings.forEach((name, value) -> {
      if (name.startsWith(kind)) {
        lines
            .append(name.substring(kind.length()))
            .append('=')
            .append(ConfigLine.escape(value))
            .append('\n');
      }
    });
    return lines.toString();
  }

  private PortPlan ports() {
    return new PortPlan(basePort);
  }

  public String pdName(int member) {
    return servers ? storeName(member) : "pd-" + member;
  }

  public String storeName(int store) {
    return (servers ? "server-" : "store-") + store;
  }

  /** Returns the number in the name of a process. */
  static int numberOf(String name) {
    return Integer.parseInt(name.substring(name.indexOf('-') + 1));
  }

  public List<String> names() {
    List<String> names = new ArrayList<>();
    IntStream.rangeClosed(1, pds).forEach(member -> names.add(pdName(member)));
    IntStream.rangeClosed(1, stores).forEach(store -> names.add(storeName(store)));
    return names.stream().distinct().toList();
  }

  /** Returns the ports that a process binds. */
  public List<Integer> portsOf(String name) {
    int number = numberOf(name);
    return name.startsWith("pd-")
        ? List.of(ports().pd(number), ports().pdMetrics(number))
        : List.of(
            ports().storeClients(number), ports().storePeers(number), ports().storeMetrics(number));
  }

  public String pdAddress(int member) {
    return servers ? storeAddress(member) : HOST + ":" + ports().pd(member);
  }

  public String storeAddress(int store) {
    return HOST + ":" + ports().storeClients(store);
  }

  public String storePeerAddress(int store) {
    return HOST + ":" + ports().storePeers(store);
  }

  String pdMetrics(int member) {
    return HOST + ":" + ports().pdMetrics(member);
  }

  public String storeMetrics(int store) {
    return HOST + ":" + ports().storeMetrics(store);
  }

  /** Returns the value of --pd for clients and stores. */
  public String pdAddresses() {
    return IntStream.rangeClosed(1, pds).mapToObj(this::pdAddress).collect(Collectors.joining(","));
  }

  String pdPeers() {
    return IntStream.rangeClosed(1, pds)
        .mapToObj(member -> member + "@" + pdAddress(member))
        .collect(Collectors.joining(","));
  }

  String initialCluster() {
    return IntStream.rangeClosed(1, pds)
        .mapToObj(member -> storeName(member) + "=http://" + storePeerAddress(member))
        .collect(Collectors.joining(","));
  }

  String encode() {
    return "# Layout of this local cluster, written by 'quorate'.\n"
        + "stores=" + stores + "\n"
        + "pds=" + pds + "\n"
        + "base-port=" + basePort + "\n"
        + "bootstrap-stores=" + bootstrapStores + "\n"
        + (servers ? "servers=true\n" : "")
        + initialRegions.encode()
        + settings.entrySet().stream()
            .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
            .collect(Collectors.joining());
  }

  /**
   * Parses the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  static ClusterLayout decode(String text) {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ClusterLayout(
        number(fields, "stores"),
        number(fields, "pds"),
        number(fields, "base-port"),
        number(fields, "bootstrap-stores"),
        InitialRegions.decode(fields),
        fields.stringPropertyNames().stream()
            .filter(name -> name.startsWith(PD) || name.startsWith(STORE))
            .collect(Collectors.toMap(name -> name, fields::getProperty)),
        Boolean.parseBoolean(fields.getProperty("servers")));
  }

  private static int number(Properties fields, String name) {
    try {
      return Integer.parseInt(fields.getProperty(name, ""));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(FILE + " is corrupt: " + name + " is not a number", e);
    }
  }
}
