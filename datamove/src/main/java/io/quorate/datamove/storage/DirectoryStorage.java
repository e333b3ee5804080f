package io.quorate.datamove.storage;

import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory. It is created with its first file. Symbolic links inside it are refused, since those
 * of a tenant's backup could point to another tenant's.
 */
public final class DirectoryStorage implements AppendableStorage {
  /**
   * A new file is synced after so many bytes. One sync of a whole file would occupy the disk for
   * long, and delay the log of a server that shares it.
   */
  private static final int SYNC_BYTES = 2 << 20;

  private final Path directory;

  public DirectoryStorage(Path directory) {
    this.directory = directory;
  }

  @Override
  public List<Entry> list() {
    List<Entry> entries = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        boolean folder = FileStatus.isDirectory(file);
        entries.add(new Entry(name(file), folder, folder ? 0 : size(file)));
      }
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw failed("read", directory, e);
    }
    return List.copyOf(entries);
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static long size(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      // Renamed since it was listed.
      return 0;
    }
  }

  @Override
  public FileStorage folder(String name) {
    return new DirectoryStorage(withoutLinks(name));
  }

  private Path withoutLinks(String name) {
    Path path = directory;
    for (Path part : directory.getFileSystem().getPath(name)) {
      path = path.resolve(part);
      if (Files.isSymbolicLink(path)) {
        throw new StorageException(path
            + " is a symbolic link, which could lead out of this copy: replace it by its content");
      }
    }
    return path;
  }

  @Override
  public InputStream read(String name) {
    Path file = withoutLinks(name);
    try {
      return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      throw new StorageException.Missing(file + " does not exist", e);
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  @Override
  public NewFile create(String name) {
    Path file = directory.resolve(name);
    return new NewFile() {
      private final Output out = new Output(file);
      private long unsyncedBytes;
      private boolean finished;

      @Override
      public void write(byte[] bytes) {
        out.write(bytes);
        unsyncedBytes += bytes.length;
        if (unsyncedBytes >= SYNC_BYTES) {
          out.sync();
          unsyncedBytes = 0;
        }
      }

      @Override
      public void finish() {
        out.sync();
        finished = true;
      }

      @Override
      public void close() {
        out.close();
        if (!finished) {
          remove(file);
        }
      }
    };
  }

  @Override
  public void put(String name, byte[] content) {
    Path file = directory.resolve(name);
    try {
      createParent(file);
      DurableFile.replace(file, content);
    } catch (IOException e) {
      throw failed("write", file, e);
    }
  }

  @Override
  public GrowingFile append(String name) {
    Output out = new Output(directory.resolve(name));
    try {
      // Without it, a power failure could remove the name of a file whose content was synced.
      sync();
      return out;
    } catch (StorageException e) {
      out.close();
      throw e;
    }
  }

  @Override
  public void complete(String name, long bytes, String finalName) {
    Path file = directory.resolve(name);
    try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
      out.truncate(bytes);
      out.force(true);
    } catch (IOException e) {
      throw failed("write", file, e);
    }
    rename(file, finalName);
  }

  private void rename(Path file, String name) {
    try {
      Files.move(file, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw failed("rename", file, e);
    }
    sync();
  }

  @Override
  public void delete(String name) {
    remove(directory.resolve(name));
  }

  private static void remove(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw failed("delete", file, e);
    }
  }

  @Override
  public void deleteAll() {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(DirectoryStorage::remove);
    } catch (NoSuchFileException e) {
      // There is nothing to delete.
    } catch (IOException e) {
      throw failed("delete", directory, e);
    }
  }

  @Override
  public void sync() {
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true);
    } catch (IOException e) {
      throw failed("sync", directory, e);
    }
  }

  @Override
  public WriterLock lock(String name) {
    Path file = directory.resolve(name);
    try {
      createParent(file);
      FileChannel channel =
          OwnerOnly.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (tryLock(channel) == null) {
        channel.close();
        throw new StorageException(directory + " is in use by another process: stop it first");
      }
      return new HeldLock(file, channel);
    } catch (IOException e) {
      throw failed("lock", file, e);
    }
  }

  private static void createParent(Path file) throws IOException {
    Path parent = file.getParent();
    if (parent != null) {
      OwnerOnly.createDirectories(parent);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Held by this process.
      return null;
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private static StorageException failed(String action, Path path, IOException e) {
    return new StorageException("cannot " + action + " " + path + ": " + reason(e), e);
  }

  private static String reason(IOException e) {
    if (e instanceof FileAlreadyExistsException) {
      return "it already exists";
    }
    String message = String.valueOf(e.getMessage());
    return message.contains("No space left on device")
        ? "No space left on device; free space on the disk"
        : e.toString();
  }

  /** The operating system releases the lock when the process ends. */
  private record HeldLock(Path file, FileChannel channel) implements WriterLock {
    @Override
    public void check() {
      // Nobody else can take a lock that is held.
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw failed("unlock", file, e);
      }
    }
  }

  private static final class Output implements GrowingFile {
    private final Path file;
    private final FileChannel channel;

    Output(Path file) {
      this.file = file;
      try {
        createParent(file);
        this.channel =
            OwnerOnly.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      } catch (IOException e) {
        throw failed("create", file, e);
      }
    }

    @Override
    public void write(byte[] bytes) {
      ByteBuffer left = ByteBuffer.wrap(bytes);
      try {
        while (left.hasRemaining()) {
          var _ = channel.write(left);
        }
      } catch (IOException e) {
        throw failed("write", file, e);
      }
    }

    @Override
    public void sync() {
      try {
        channel.force(true);
      } catch (IOException e) {
        throw failed("write", file, e);
      }
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw failed("close", file, e);
      }
    }
  }
}
