package io.quorate.bench.ycsb;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A YCSB binding and how it connects.
 *
 * @param type name of its class
 * @param classPath class path of YCSB's client
 * @param options options of the JVM
 * @param properties properties for the binding
 */
public record YcsbBinding(
    String type, String classPath, List<String> options, Map<String, String> properties) {
  /** Returns the binding of the Java SDK. */
  static YcsbBinding quorate(String placement, Map<String, String> security) {
    Map<String, String> properties = new HashMap<>(security);
    properties.put(QuorateYcsb.PLACEMENT, placement);
    return new YcsbBinding(
        QuorateYcsb.class.getName(),
        System.getProperty("java.class.path"),
        List.of("-Dlogback.configurationFile=quorate-quiet-logback.xml"),
        properties);
  }

  /**
   * Returns the entries of the class path. An entry that ends with * stands for the jars of its
   * directory.
   */
  URL[] classPathUrls() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      if (!entry.endsWith("*")) {
        urls.add(Path.of(entry).toUri().toURL());
        continue;
      }
      try (DirectoryStream<Path> jars =
          Files.newDirectoryStream(Path.of(entry.substring(0, entry.length() - 1)), "*.jar")) {
        for (Path jar : jars) {
          urls.add(jar.toUri().toURL());
        }
      }
    }
    return urls.toArray(URL[]::new);
  }
}
