package io.quorate.cli.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads etcd's {@code --config-file}. Blocks on disk I/O. Not thread-safe; for a single use. */
final class EtcdYaml {
  private static final int DEPTH_MAX = 8;
  private static final String SKIP_ADDRESSES = "peer-skip-client-san-verification";

  /**
   * The flags of the keys of each section. etcd ignores the case of keys, and reads fields of its
   * Go types by their names.
   */
  private static final Map<String, Map<String, String>> SECTIONS = Map.of(
      "client-transport-security", transportSecurity("client", ""),
      "peer-transport-security", transportSecurity("peer", "peer-"),
      "clienttlsinfo", tlsInfo("client"),
      "peertlsinfo", tlsInfo("peer"),
      "socket-options",
          Map.of("reuse-port", "socket-reuse-port", "reuse-address", "socket-reuse-address"));

  private static final Pattern BOOLEAN_FLAG = Pattern.compile(
      ".*(cert-auth|auto-tls|san-verification|enable-grpc-gateway|force-new-cluster)");

  /**
   * One setting of the file.
   *
   * @param key as it is written, after that of its section
   */
  record Entry(String key, String flag, String value) {}

  private final Path file;
  private final Set<String> anchored = new HashSet<>();
  private final List<Entry> entries = new ArrayList<>();

  private EtcdYaml(Path file) {
    this.file = file;
  }

  private static Map<String, String> transportSecurity(String side, String prefix) {
    Map<String, String> flags = new HashMap<>(Map.of(
        "allowed-cn", side + "-cert-allowed-cn",
        "allowed-hostname", side + "-cert-allowed-hostname",
        "crl-file", side + "-crl-file",
        "skip-client-san-verification", side + "-skip-client-san-verification"));
    Stream.of(
            "cert-file",
            "key-file",
            "client-cert-file",
            "client-key-file",
            "client-cert-auth",
            "trusted-ca-file",
            "ca-file",
            "auto-tls")
        .forEach(key -> flags.put(key, prefix + key));
    return flags;
  }

  private static Map<String, String> tlsInfo(String side) {
    return Map.of(
        "crlfile", side + "-crl-file",
        "allowedcn", side + "-cert-allowed-cn",
        "allowedcns", side + "-cert-allowed-cn",
        "allowedhostname", side + "-cert-allowed-hostname",
        "allowedhostnames", side + "-cert-allowed-hostname",
        "skipclientsanverify", side + "-skip-client-san-verification");
  }

  /**
   * Returns the settings that have a value, with aliases and merge keys resolved.
   *
   * @throws IllegalArgumentException if the file cannot be read, or is ambiguous
   */
  static List<Entry> read(Path file) {
    EtcdYaml yaml = new EtcdYaml(file);
    yaml.load().forEach((key, value) -> yaml.addSetting(String.valueOf(key), value));
    return List.copyOf(yaml.entries);
  }

  private Map<?, ?> load() {
    DumperOptions unused = new DumperOptions();
    Yaml yaml = new Yaml(
        new Mappings(), new Representer(unused), unused, new LoaderOptions(), new TextResolver());
    List<Object> documents = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      yaml.loadAll(in).forEach(document -> Stream.ofNullable(document).forEach(documents::add));
    } catch (IOException | YAMLException e) {
      throw invalid("cannot be read: " + (e instanceof IOException ? e : e.getMessage()));
    }
    if (documents.size() > 1) {
      throw invalid("has several documents, and etcd reads only the first: remove the others");
    }
    if ((documents.isEmpty() ? Map.of() : documents.get(0)) instanceof Map<?, ?> root) {
      return root;
    }
    throw invalid("is not etcd's YAML file: use --config for lines of name=value");
  }

  private void addSetting(String key, @Nullable Object value) {
    String name = key.toLowerCase(Locale.ROOT);
    Map<String, String> section = SECTIONS.get(name);
    if (section != null && value instanceof Map<?, ?> settings) {
      settings.forEach((inner, each) -> {
        String path = key + "." + inner;
        add(path, section.getOrDefault(String.valueOf(inner).toLowerCase(Locale.ROOT), path), each);
      });
    } else if (EtcdFlags.stable(name).equals(SKIP_ADDRESSES)) {
      throw invalid(
          "has " + key
              + ", which etcd ignores there: use skip-client-san-verification in peer-transport-security");
    } else if (EtcdFlags.isKnown(name) || section != null || !anchored.contains(key)) {
      // An unknown key with an anchor only holds settings for other places.
      add(key, name, value);
    }
  }

  private void add(String key, String flag, @Nullable Object value) {
    if (value instanceof Map && EtcdFlags.needsValue(flag)) {
      throw invalid("has a section in " + key + ": use a single value");
    }
    String text = text(value, 0);
    if (BOOLEAN_FLAG.matcher(flag).matches()) {
      text =
          text.replaceFirst("(?i)^(y|yes|on)$", "true").replaceFirst("(?i)^(n|no|off)$", "false");
    }
    for (Entry earlier : entries) {
      if (earlier.flag().equals(flag) && !text.isEmpty() && !earlier.value().equals(text)) {
        throw invalid("has different values in " + earlier.key() + " and " + key + ": remove one");
      }
    }
    if (!text.isEmpty()) {
      entries.add(new Entry(key, flag, text));
    }
  }

  /** Joins the items of a list, or the values of a section, by commas. */
  private String text(@Nullable Object value, int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("is nested too deeply: remove the alias that refers to itself");
    }
    Object items = value instanceof Map<?, ?> section ? section.values() : value;
    if (items instanceof Collection<?> list) {
      return list.stream()
          .map(item -> text(item, depth + 1))
          .filter(item -> !item.isEmpty())
          .collect(Collectors.joining(","));
    }
    return value == null ? "" : value.toString();
  }

  private IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("--config-file " + file + " " + problem);
  }

  /** Leaves scalars as they are written, so that a name such as 010 or no stays text. */
  private static final class TextResolver extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      addImplicitResolver(Tag.MERGE, MERGE, "<");
      addImplicitResolver(Tag.NULL, NULL, "~nN\0");
      addImplicitResolver(Tag.NULL, EMPTY, null);
    }
  }

  /**
   * Notes the keys with anchors, and refuses merges that etcd resolves in another way than YAML's
   * specification.
   */
  private final class Mappings extends SafeConstructor {
    Mappings() {
      super(new LoaderOptions());
    }

    @Override
    protected void flattenMapping(MappingNode node, boolean forceStringKeys) {
      Set<String> earlier = new HashSet<>();
      for (NodeTuple entry : List.copyOf(node.getValue())) {
        String key = entry.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
        if (entry.getValueNode().getAnchor() != null) {
          anchored.add(key);
        }
        if (entry.getKeyNode().getTag().equals(Tag.MERGE)
            && (earlier.contains(key)
                || overrides(constructObject(entry.getValueNode()), earlier))) {
          throw invalid(
              "has a merge key << in line "
                  + (entry.getKeyNode().getStartMark().getLine() + 1)
                  + " that overrides earlier keys in etcd: use one <<, as the first key of its section");
        }
        earlier.add(key);
      }
      super.flattenMapping(node, forceStringKeys);
    }

    private boolean overrides(@Nullable Object merged, Set<String> keys) {
      return (merged instanceof List<?> list ? list.stream() : Stream.ofNullable(merged))
          .anyMatch(
              each -> each instanceof Map<?, ?> map && keys.stream().anyMatch(map::containsKey));
    }
  }
}
