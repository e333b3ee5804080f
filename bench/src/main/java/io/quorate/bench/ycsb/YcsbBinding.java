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
import site.ycsb.DB;

/**
 * The binding of another system, and how it connects.
 *
 * @param type name of its class
 * @param classPath where the class is; empty for the class path of this process
 * @param properties properties for the binding
 */
public record YcsbBinding(String type, String classPath, Map<String, String> properties) {
  /** Lets a binding see only the JDK and YCSB: its libraries may conflict with those of Quorate. */
  private static final ClassLoader ONLY_YCSB =
      new ClassLoader(ClassLoader.getPlatformClassLoader()) {
        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
          if (!name.startsWith("site.ycsb.")) {
            throw new ClassNotFoundException(name);
          }
          return DB.class.getClassLoader().loadClass(name);
        }
      };

  /** Returns a class loader for the binding, which stays open until the process ends. */
  ClassLoader newLoader() throws IOException {
    return classPath.isEmpty()
        ? YcsbBinding.class.getClassLoader()
        : new URLClassLoader(classPathUrls(), ONLY_YCSB);
  }

  /**
   * Loads a class of this process, or else of a binding.
   *
   * @throws IllegalArgumentException if neither has it
   */
  static Class<?> load(String name, ClassLoader ofBinding) {
    boolean own = YcsbBinding.class.getResource("/" + name.replace('.', '/') + ".class") != null;
    try {
      return (own ? YcsbBinding.class.getClassLoader() : ofBinding).loadClass(name);
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      throw new IllegalArgumentException(
          "cannot load " + name + ": check --db-path (" + e + ")", e);
    }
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
