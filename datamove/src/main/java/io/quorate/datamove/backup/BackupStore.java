package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CheckedJson;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Files of a backup. Several threads may read and write them, each one a different file. Blocks on
 * I/O.
 */
@Api
public final class BackupStore implements BackupSource {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final String AUTH_FILE = "auth.qbk";
  private static final String INDEX_FILE = "namespaces.json";
  private static final String OTHER_COPY = "; use another copy";

  private final FileStorage storage;

  private BackupStore(FileStorage storage) {
    this.storage = storage;
  }

  /** Creates a backup in a place that is empty or does not exist. */
  static BackupStore create(FileStorage storage) {
    if (!storage.list().isEmpty()) {
      throw new BackupException(storage + " is not empty: a backup needs an empty directory");
    }
    return new BackupStore(storage);
  }

  /** Opens a backup. {@link #manifest} fails if the backup is not complete. */
  public static BackupStore open(FileStorage storage) {
    return new BackupStore(storage);
  }

  @Override
  public Manifest manifest() {
    return findManifest()
        .orElseThrow(() ->
            new BackupException(storage + " is not a complete backup: it has no " + Manifest.NAME));
  }

  /** Returns the manifest; empty if the backup is not complete. */
  public Optional<Manifest> findManifest() {
    try (InputStream in = storage.read(Manifest.NAME)) {
      return Optional.of(Manifest.decode(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
    } catch (StorageException.Missing e) {
      return Optional.empty();
    } catch (BackupException e) {
      throw new BackupException(storage + ": " + e.getMessage() + OTHER_COPY, e);
    } catch (IOException e) {
      throw new BackupException("cannot read " + storage + ": " + e, e);
    }
  }

  @Override
  public void verify(Manifest.BackupFile file) {
    verify(file, bytes -> {});
  }

  @Override
  public void verify(Manifest.BackupFile file, LongConsumer progress) {
    CRC32C sum = new CRC32C();
    long bytes = 0;
    try (InputStream in = storage.read(file.name())) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read; (read = in.read(buffer)) > 0; bytes += read) {
        sum.update(buffer, 0, read);
        progress.accept(read);
      }
    } catch (StorageException.Missing e) {
      throw new BackupException(
          "the backup lacks " + file.name() + ": " + e.getMessage() + OTHER_COPY, e);
    } catch (IOException e) {
      throw new BackupException("cannot read " + storage + "/" + file.name() + ": " + e, e);
    }
    if (bytes != file.bytes() || sum.getValue() != file.checksum()) {
      throw new BackupException("file " + file.name() + " of the backup is corrupt: it has " + bytes
          + " bytes of " + file.bytes() + ", or another checksum" + OTHER_COPY);
    }
  }

  @Override
  public Optional<AuthImage> auth() {
    return file(Manifest.BackupFile.AUTH).map(file -> {
      verify(file);
      List<KeyValue> records = new ArrayList<>();
      readBlocks(file, records::addAll);
      return records.isEmpty() ? AuthImage.EMPTY : BackupRecords.authImage(records.get(0));
    });
  }

  private Optional<Manifest.BackupFile> file(String kind) {
    return manifest().files().stream().filter(file -> file.kind().equals(kind)).findFirst();
  }

  /**
   * Returns its namespaces; empty if release 0.9 or an earlier one has written it.
   *
   * @hidden
   */
  public Optional<BackupIndex> index() {
    return file(Manifest.BackupFile.NAMESPACES).map(file -> {
      verify(file);
      try {
        return CheckedJson.read(storage, file.name(), BackupIndex.class);
      } catch (IOException e) {
        throw new BackupException(
            "cannot read " + storage + "/" + file.name() + ": " + e.getMessage() + OTHER_COPY, e);
      }
    });
  }

  @Override
  public Optional<String> namespace() {
    return index().map(BackupIndex::namespace);
  }

  @Override
  public boolean hasOtherNamespaces() {
    return index().filter(BackupIndex::hasTenants).isPresent();
  }

  @Override
  public void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
    if (file.kind().equals(Manifest.BackupFile.KEYS)) {
      readBlocks(file, each);
    }
  }

  private void readBlocks(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(storage.read(file.name()), BUFFER_BYTES))) {
      byte[] magic = BackupBlock.magic();
      if (!Arrays.equals(in.readNBytes(magic.length), magic)) {
        throw new BackupException(file.name()
            + " is not a backup file, or has a format that this version does not support");
      }
      while (true) {
        Optional<List<KeyValue>> block = BlockReader.next(in, file.name(), 0);
        if (block.isEmpty()) {
          return;
        }
        each.accept(block.get());
      }
    } catch (EOFException e) {
      throw new BackupException(file.name() + " is truncated", e);
    } catch (IOException e) {
      throw new BackupException("cannot read " + file.name() + ": " + e, e);
    }
  }

  /** Creates a file. */
  Writer write(String name) {
    Writer file = new Writer(name, storage.create(name));
    try {
      file.append(BackupBlock.magic());
      return file;
    } catch (StorageException e) {
      file.close();
      throw e;
    }
  }

  /** Writes the file of users and roles. */
  Manifest.BackupFile writeAuth(Optional<AuthImage> auth) {
    try (Writer file = write(AUTH_FILE)) {
      auth.ifPresent(image -> file.append(BackupBlock.encode(List.of(BackupRecords.auth(image)))));
      return file.finish(Manifest.BackupFile.AUTH);
    }
  }

  Manifest.BackupFile writeIndex(BackupIndex index) {
    try (Writer file = new Writer(INDEX_FILE, storage.create(INDEX_FILE))) {
      file.append(CheckedJson.encode(index));
      return file.finish(Manifest.BackupFile.NAMESPACES);
    }
  }

  /** Completes the backup by writing its manifest. Durable on return. */
  void finish(Manifest manifest) {
    Map<String, Long> sizes = storage.list().stream()
        .collect(Collectors.toMap(FileStorage.Entry::name, FileStorage.Entry::bytes));
    for (Manifest.BackupFile file : manifest.files()) {
      if (!Objects.equals(sizes.get(file.name()), file.bytes())) {
        throw new BackupException("another process changed " + storage + "/" + file.name()
            + " during the backup: start it again in an empty directory");
      }
    }
    storage.put(Manifest.NAME, manifest.encode().getBytes(StandardCharsets.UTF_8));
  }

  /** Writes one file. Not thread-safe. */
  static final class Writer implements AutoCloseable {
    private final String name;
    private final FileStorage.NewFile out;
    private final CRC32C sum = new CRC32C();
    private long keys;
    private long bytes;

    Writer(String name, FileStorage.NewFile out) {
      this.name = name;
      this.out = out;
    }

    private void append(byte[] written) {
      out.write(written);
      sum.update(written);
      bytes += written.length;
    }

    /** Appends keys and returns their size in bytes. */
    long add(List<KeyValue> kvs) {
      byte[] block = BackupBlock.encode(kvs);
      append(block);
      keys += kvs.size();
      return block.length;
    }

    /** Completes the file. Durable on return. */
    Manifest.BackupFile finish(String kind) {
      out.finish();
      return new Manifest.BackupFile(name, kind, keys, bytes, sum.getValue());
    }

    /** Removes the file, unless it is complete. */
    @Override
    public void close() {
      out.close();
    }
  }
}
