package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library. RocksDB's own loader extracts a copy into the temporary directory
 * at each start, and a killed process leaves it there. This class shares one file between all
 * processes, or deletes the copy immediately after loading it. Thread-safe; blocks on disk I/O.
 *
 * @hidden
 */
@Internal
public final class NativeLibrary {
  /** System property with a directory in which the library is kept for later starts. */
  static final String DIRECTORY = "quorate.native.directory";

  /** RocksDB's own variable. If it is set, RocksDB's own loader is used. */
  private static final String ROCKSDB_DIRECTORY = "ROCKSDB_SHAREDLIB_DIR";

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

  /** File name that RocksDB.loadLibrary(List) expects. */
  private static final String FILE = Environment.getJniLibraryFileName("rocksdbjni");

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library once in the JVM.
   *
   * @param database an existing directory that may temporarily contain a copy
   * @throws IllegalStateException if the library cannot be loaded from any directory
   */
  public static synchronized void load(Path database) {
    if (!loaded) {
      if (isInstalled()) {
        RocksDB.loadLibrary();
      } else {
        loadUnpacked(database);
      }
      loaded = true;
    }
  }

  /** Returns whether the library is installed outside the jar. RocksDB then uses that one. */
  private static boolean isInstalled() {
    if (System.getenv(ROCKSDB_DIRECTORY) != null) {
      return true;
    }
    String searchPath = System.getProperty("java.library.path", "");
    for (String directory : searchPath.split(File.pathSeparator, 0)) {
      if (Files.exists(Path.of(directory, Environment.getSharedLibraryFileName("rocksdb")))
          || Files.exists(Path.of(directory, Environment.getJniLibraryFileName("rocksdb")))) {
        return true;
      }
    }
    return false;
  }

  private static void loadUnpacked(Path database) {
    List<String> failures = new ArrayList<>();
    String kept = System.getProperty(DIRECTORY);
    if (kept != null && tryLoad(() -> loadFrom(keep(Path.of(kept))), kept, failures)) {
      return;
    }
    // Each of these directories may be mounted with noexec.
    for (Path parent : List.of(database, Path.of(System.getProperty("java.io.tmpdir")))) {
      if (tryLoad(() -> loadOnce(parent), parent.toString(), failures)) {
        return;
      }
    }
    throw new IllegalStateException("RocksDB's native library cannot be loaded from any directory: "
        + String.join("; ", failures) + "; set the system property " + DIRECTORY
        + " to a directory that is writable and not mounted with noexec");
  }

  private interface Step {
    void run() throws IOException;
  }

  private static boolean tryLoad(Step step, String directory, List<String> failures) {
    try {
      step.run();
      return true;
    } catch (IOException | UnsatisfiedLinkError e) {
      LOG.debug("native library not loaded: directory={}", directory, e);
      failures.add(directory + " (" + e + ")");
      return false;
    }
  }

  private static void loadFrom(Path directory) {
    RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
  }

  /**
   * Extracts, loads and deletes the library. On Linux and macOS a loaded library no longer needs
   * its file.
   */
  private static void loadOnce(Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "native-");
    Path file = directory.resolve(FILE);
    try {
      unpack(resource(), file);
      loadFrom(directory);
    } finally {
      delete(file);
      delete(directory);
    }
  }

  private static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      path.toFile().deleteOnExit();
    }
  }

  /**
   * Extracts this version's library if it does not exist. Safe with concurrent processes: each one
   * writes its own file and renames it to the common name.
   *
   * @return directory of the library
   */
  static Path keep(Path directory) throws IOException {
    URL resource = resource();
    URLConnection connection = resource.openConnection();
    long size = connection.getContentLengthLong();
    Path version = directory.resolve("rocksdb-" + version(connection));
    Path file = version.resolve(FILE);
    if (!Files.exists(file) || Files.size(file) != size) {
      Files.createDirectories(version);
      Path own = version.resolve(FILE + "." + ProcessHandle.current().pid());
      try {
        unpack(resource, own);
        // Sync before the rename: after a power failure, the common name must not refer to an
        // incomplete file.
        try (FileChannel channel = FileChannel.open(own, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
        Files.move(own, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      } finally {
        delete(own);
      }
    }
    return version;
  }

  private static String version(URLConnection connection) throws IOException {
    long sum = connection instanceof JarURLConnection jar
        ? jar.getJarEntry().getCrc()
        : connection.getContentLengthLong();
    return String.format(Locale.ROOT, "%08x", sum);
  }

  private static URL resource() throws IOException {
    URL exact = find(Environment.getJniLibraryFileName("rocksdb"));
    URL found = exact == null ? find(Environment.getFallbackJniLibraryFileName("rocksdb")) : exact;
    if (found == null) {
      throw new IOException(
          "RocksDB has no native library for this operating system and processor");
    }
    return found;
  }

  private static @Nullable URL find(@Nullable String name) {
    return name == null ? null : RocksDB.class.getClassLoader().getResource(name);
  }

  private static void unpack(URL resource, Path file) throws IOException {
    try (InputStream from = resource.openStream()) {
      Files.copy(from, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
