package io.quorate.cli.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Reads etcd's {@code --config-file}. Stateless. Blocks on disk I/O. */
final class EtcdYaml {
  /** The sections, with the side that their settings are for. */
  private static final Map<String, String> SECTIONS =
      Map.of("client-transport-security", "client", "peer-transport-security", "peer");

  private EtcdYaml() {}

  /**
   * Returns the settings by the names of their flags.
   *
   * @throws IllegalArgumentException if the file cannot be read
   */
  static Map<String, String> read(Path file) {
    JsonNode root;
    try {
      root = new YAMLMapper().readTree(file.toFile());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--config-file " + file + " cannot be read: " + e.getMessage(), e);
    }
    if (!root.isObject() && !root.isMissingNode()) {
      throw new IllegalArgumentException("--config-file " + file
          + " is not etcd's YAML file: use --config for lines of name=value");
    }
    Map<String, String> settings = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> setting : root.properties()) {
      String side = SECTIONS.get(setting.getKey());
      if (side == null) {
        settings.put(setting.getKey(), text(setting.getValue()));
      } else {
        setting
            .getValue()
            .properties()
            .forEach(each -> settings.put(flag(side, each.getKey()), text(each.getValue())));
      }
    }
    return settings;
  }

  private static String flag(String side, String key) {
    if (key.startsWith("allowed-")) {
      return side + "-cert-" + key;
    }
    return side.equals("peer") || key.equals("crl-file") ? side + "-" + key : key;
  }

  private static String text(JsonNode value) {
    if (!value.isContainerNode()) {
      return value.isNull() ? "" : value.asText();
    }
    StringJoiner list = new StringJoiner(",");
    value.forEach(item -> list.add(text(item)));
    return list.toString();
  }
}
