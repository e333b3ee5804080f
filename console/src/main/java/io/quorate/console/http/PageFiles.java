package io.quorate.console.http;

import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The files of the page, read from the class path once. Immutable. */
public final class PageFiles {
  private static final String FOLDER = "/io/quorate/console/web/";

  /** Only these are served, so no path can lead out of the folder. */
  private static final List<String> NAMES = List.of(
      "index.html",
      "style.css",
      "icon.svg",
      "app.js",
      "age.js",
      "api.js",
      "chart.js",
      "command.js",
      "dialog.js",
      "difference.js",
      "dom.js",
      "editor.js",
      "format.js",
      "heat.js",
      "heatmap.js",
      "keys.js",
      "leases.js",
      "login.js",
      "namespace.js",
      "namespaces.js",
      "overview.js",
      "region.js",
      "regions.js",
      "requests.js",
      "store.js",
      "stores.js",
      "table.js",
      "value.js");

  /** A file with its media type. */
  public record PageFile(String type, Bytes content) {}

  private final Map<String, PageFile> files = new LinkedHashMap<>();

  private PageFiles() {}

  /** Reads all files. */
  public static PageFiles load() {
    PageFiles pages = new PageFiles();
    for (String name : NAMES) {
      try (InputStream in = PageFiles.class.getResourceAsStream(FOLDER + name)) {
        if (in == null) {
          throw new IllegalStateException("the build lacks the console's file " + name);
        }
        pages.files.put("/" + name, new PageFile(type(name), Bytes.wrap(in.readAllBytes())));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return pages;
  }

  private static String type(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "html" -> "text/html; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "svg" -> "image/svg+xml";
      default -> "text/javascript; charset=utf-8";
    };
  }

  /** Returns the file at the path; {@code /} is the page itself. */
  public Optional<PageFile> find(String path) {
    return Optional.ofNullable(files.get(path.equals("/") ? "/index.html" : path));
  }

  /** Size of all files. */
  public long bytes() {
    return files.values().stream().mapToLong(file -> file.content().length()).sum();
  }
}
