package io.quorate.bench.ycsb;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import site.ycsb.DB;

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
  /** Returns the class path of this process, which has YCSB and Quorate's bindings. */
  static String ownClassPath() {
    return System.getProperty("java.class.path");
  }

  /**
   * Returns whether YCSB can use the class itself. The clients in bench/peers need
   * {@link PeerYcsb}.
   *
   * @throws IllegalArgumentException if the class path lacks the class
   */
  boolean extendsDb() throws IOException {
    try (URLClassLoader loader = newLoader()) {
      return Stream.<Class<?>>iterate(
              loader.loadClass(type), Objects::nonNull, Class::getSuperclass)
          .anyMatch(each -> each.getName().equals(DB.class.getName()));
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      throw new IllegalArgumentException(
          "cannot load " + type + ": check --db-path (" + e + ")", e);
    }
  }

  /** Returns a class loader that sees only the class path of the binding. */
  URLClassLoader newLoader() throws IOException {
    return new URLClassLoader(classPathUrls(), ClassLoader.getPlatformClassLoader());
  }

  /**
   * Returns the entries of the class path. An entry that ends with * stands for the jars of its
   * directory.
   */
  private URL[] classPathUrls() throws IOException {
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
