package io.quorate.repository;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Reads the signatures of the last release in {@code build/repository}. */
final class Releases {
  private Releases() {}

  /**
   * Returns the content of each released class file, which includes the names of its members, by
   * its internal name.
   */
  static Map<String, String> classes() throws IOException {
    Map<String, String> classes = new HashMap<>();
    try (Stream<Path> files = Files.walk(Sources.ROOT.resolve("build/repository/io/quorate/api"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".jar")).toList()) {
        try (ZipFile jar = new ZipFile(file.toFile())) {
          for (ZipEntry entry : Collections.list(jar.entries())) {
            try (InputStream in = jar.getInputStream(entry)) {
              classes.merge(
                  entry.getName().replaceFirst("\\.class$", ""),
                  new String(in.readAllBytes(), StandardCharsets.ISO_8859_1),
                  String::concat);
            }
          }
        }
      }
    }
    return classes;
  }

  /** Same, with nested classes added to their top-level class. */
  static Map<String, String> byTopLevelClass() throws IOException {
    Map<String, String> classes = new HashMap<>();
    classes()
        .forEach((name, content) ->
            classes.merge(name.replaceFirst("[$.].*", ""), content, String::concat));
    return classes;
  }

  /** A class file has the length of each name before it, and a control character after it. */
  static boolean hasName(String classFile, String name) {
    return classFile.contains((char) name.length() + name)
        || Pattern.compile("[/$]" + name + "\\p{Cntrl}").matcher(classFile).find();
  }
}
