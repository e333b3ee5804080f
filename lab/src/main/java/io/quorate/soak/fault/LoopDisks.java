package io.quorate.soak.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives each process of a cluster a file system of its own on a loop device, whose power can be cut
 * and which can hang. Needs Linux, root, util-linux, e2fsprogs and xfsprogs. Thread-safe; blocks on
 * external programs.
 *
 * <p>A cut loses everything that the kernel has not sent to the device. It does not model the
 * volatile cache of a disk.
 */
public final class LoopDisks {
  private final Path directory;
  private final Set<String> frozen = new HashSet<>();

  /**
   * Mounts nothing yet.
   *
   * @param directory contains for each process its data directory {@code NAME} and the image
   *     {@code NAME.img}
   */
  public LoopDisks(Path directory) {
    try {
      this.directory = Files.createDirectories(directory).toRealPath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Creates the disks that do not exist, and mounts those that are not mounted.
   *
   * @param bytes size of a new disk; its image is a sparse file
   * @throws IllegalStateException if a program fails, or if a cut on a new disk does not lose
   *     unsynced data
   */
  public synchronized void open(List<String> names, long bytes) {
    try {
      for (String name : names) {
        if (!Files.exists(image(name))) {
          create(name, bytes);
        } else if (!isMounted(name)) {
          mount(name);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void create(String name, long bytes) throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(root(name)))) {
      if (files.findAny().isPresent()) {
        throw new IllegalStateException(
            root(name) + " contains data that is not on a loop device: choose a new --dir");
      }
    }
    Path fresh = directory.resolve(name + ".img.new");
    try (RandomAccessFile file = new RandomAccessFile(fresh.toFile(), "rw")) {
      file.setLength(bytes);
    }
    ExternalCommand.run("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=0", fresh.toString());
    Files.move(fresh, image(name));
    mount(name);
    Path unsynced = Files.writeString(root(name).resolve("unsynced"), "lost");
    cutPower(List.of(name));
    restorePower(List.of(name));
    if (Files.exists(unsynced) && Files.readString(unsynced).equals("lost")) {
      throw new IllegalStateException("a power cut of " + root(name) + " keeps unsynced data");
    }
    Files.deleteIfExists(unsynced);
  }

  /** Shuts the file systems down without writing their journals. All later I/O on them fails. */
  public synchronized void cutPower(List<String> names) {
    // One program for all, so that they fail within microseconds.
    List<String> command = new ArrayList<>(List.of("xfs_io", "-x"));
    for (int file = 0; file < names.size(); file++) {
      command.addAll(List.of("-c", "file " + file, "-c", "shutdown"));
    }
    names.forEach(name -> command.add(mounted(name)));
    ExternalCommand.run(command.toArray(String[]::new));
  }

  /** Mounts the file systems again, as a reboot does. Their processes must have ended. */
  public synchronized void restorePower(List<String> names) {
    unmount(names);
    names.forEach(this::mount);
  }

  /** Makes all writes wait until {@link #thaw}. */
  synchronized void freeze(String name) {
    ExternalCommand.run("fsfreeze", "--freeze", mounted(name));
    frozen.add(name);
  }

  /**
   * Lets the writes to all frozen file systems continue. A process cannot even be killed while it
   * waits for one.
   */
  public synchronized void thaw() {
    frozen.forEach(name -> ExternalCommand.run("fsfreeze", "--unfreeze", mounted(name)));
    frozen.clear();
  }

  /** Unmounts the disks, which releases their loop devices. Their processes must have ended. */
  public synchronized void unmount(List<String> names) {
    names.forEach(name -> ExternalCommand.run("umount", mounted(name)));
  }

  private void mount(String name) {
    ExternalCommand.run(
        "mount", "-o", "loop", image(name).toString(), root(name).toString());
  }

  /**
   * Returns the mount point after a check. On an ordinary directory, a cut would shut down the
   * machine's own file system.
   */
  private String mounted(String name) {
    if (!isMounted(name)) {
      throw new IllegalStateException(root(name) + " is not mounted from " + image(name));
    }
    return root(name).toString();
  }

  private boolean isMounted(String name) {
    try {
      Path device = Path.of(Files.getFileStore(root(name)).name());
      Path backing =
          Path.of("/sys/block", String.valueOf(device.getFileName()), "loop/backing_file");
      return Files.exists(backing)
          && Files.readString(backing).strip().equals(image(name).toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path root(String name) {
    return directory.resolve(name);
  }

  private Path image(String name) {
    return directory.resolve(name + ".img");
  }
}
