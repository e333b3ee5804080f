package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads the buckets of a database file of bbolt, etcd's storage engine: B+trees in pages of a fixed
 * size, with little-endian numbers. Holds one page of each level in memory. Not thread-safe. Blocks
 * on I/O.
 */
final class BoltFile implements AutoCloseable {
  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;

  // A page starts with: id (8 bytes), flags (2), number of elements (2), number of further pages
  // (4).
  private static final int PAGE_HEADER_BYTES = 16;
  private static final int FLAGS_AT = 8;
  private static final int COUNT_AT = 10;
  private static final int OVERFLOW_AT = 12;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int ELEMENT_BYTES = 16;

  // The first two pages continue with: magic (4), version (4), page size (4), flags (4), root
  // bucket (16),
  // free list (8), number of pages (8), transaction (8), FNV-1a of these fields (8).
  private static final int META_BYTES = 64;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /**
   * A bucket starts with its root page (8) and a sequence (8). With root page 0, its only page
   * follows.
   */
  private static final int BUCKET_HEADER_BYTES = 16;

  // Limits for a corrupt file. A leaf has few values if they are large.
  private static final int DEPTH_MAX = 32;
  private static final int NODE_BYTES_MAX = 64 << 20;

  private final Path path;
  private final FileChannel file;
  private final Meta meta;

  private record Meta(int pageBytes, long root, long pages, long transaction) {}

  /** Opens a file, at its last complete transaction. */
  BoltFile(Path path) throws IOException {
    this.path = path;
    this.file = FileChannel.open(path);
    try {
      Meta first = meta(0).orElseThrow(() -> corrupt("its first page is invalid"));
      this.meta = meta(first.pageBytes())
          .filter(second -> second.transaction() > first.transaction())
          .orElse(first);
      if (file.size() / meta.pageBytes() < meta.pages()) {
        throw corrupt("it is truncated");
      }
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Returns whether a file with these first bytes is such a database. */
  static boolean isBolt(byte[] start) {
    return start.length >= PAGE_HEADER_BYTES + Integer.BYTES
        && ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt(PAGE_HEADER_BYTES) == MAGIC;
  }

  private Optional<Meta> meta(long offset) throws IOException {
    ByteBuffer in = read(offset + PAGE_HEADER_BYTES, META_BYTES);
    long hash = FNV_OFFSET;
    for (int i = 0; i < META_BYTES - Long.BYTES; i++) {
      hash = (hash ^ Byte.toUnsignedLong(in.get(i))) * FNV_PRIME;
    }
    boolean valid = in.getInt(0) == MAGIC
        && in.getInt(4) == VERSION
        && in.getInt(8) > PAGE_HEADER_BYTES
        && in.getLong(56) == hash;
    return valid
        ? Optional.of(new Meta(in.getInt(8), in.getLong(16), in.getLong(40), in.getLong(48)))
        : Optional.empty();
  }

  /**
   * Passes on the keys and values of a top-level bucket in key order.
   *
   * @return whether the bucket exists
   */
  boolean forEach(String bucket, BiConsumer<byte[], byte[]> each) throws IOException {
    byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
    List<ByteBuffer> found = new ArrayList<>(1);
    try {
      scan(page(meta.root()), 0, (key, value) -> {
        if (Arrays.equals(key, name)) {
          found.add(ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN));
        }
      });
      for (ByteBuffer header : found) {
        long root = header.getLong(0);
        scan(
            root == 0
                ? header
                    .slice(BUCKET_HEADER_BYTES, header.limit() - BUCKET_HEADER_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                : page(root),
            0,
            each);
      }
    } catch (IndexOutOfBoundsException e) {
      throw corrupt("an element of bucket " + bucket + " lies outside its page");
    }
    return !found.isEmpty();
  }

  private void scan(ByteBuffer page, int depth, BiConsumer<byte[], byte[]> each)
      throws IOException {
    int kind = page.getShort(FLAGS_AT);
    if ((kind != BRANCH && kind != LEAF) || depth > DEPTH_MAX) {
      throw corrupt("a page is not part of a tree");
    }
    for (int i = 0; i < Short.toUnsignedInt(page.getShort(COUNT_AT)); i++) {
      int at = PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
      if (kind == BRANCH) {
        // Offset of the key (4), its length (4), page of the child (8).
        scan(page(page.getLong(at + 8)), depth + 1, each);
      } else {
        // Flags (4), offset of the key (4), its length (4), length of the value after it (4).
        int key = at + page.getInt(at + 4);
        int keyBytes = page.getInt(at + 8);
        each.accept(bytes(page, key, keyBytes), bytes(page, key + keyBytes, page.getInt(at + 12)));
      }
    }
  }

  private static byte[] bytes(ByteBuffer page, int from, int length) {
    Objects.checkFromIndexSize(from, length, page.limit());
    byte[] bytes = new byte[length];
    page.get(from, bytes);
    return bytes;
  }

  private ByteBuffer page(long id) throws IOException {
    if (id < 2 || id >= meta.pages()) {
      throw corrupt("it has no page " + id);
    }
    ByteBuffer first = read(id * meta.pageBytes(), meta.pageBytes());
    long bytes = (1 + Integer.toUnsignedLong(first.getInt(OVERFLOW_AT))) * meta.pageBytes();
    if (first.getLong(0) != id || bytes > NODE_BYTES_MAX) {
      throw corrupt("page " + id + " is invalid");
    }
    return bytes == meta.pageBytes() ? first : read(id * meta.pageBytes(), (int) bytes);
  }

  private ByteBuffer read(long offset, int length) throws IOException {
    ByteBuffer into = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (into.hasRemaining()) {
      if (file.read(into, offset + into.position()) < 0) {
        throw corrupt("it is truncated");
      }
    }
    return into;
  }

  private BackupException corrupt(String reason) {
    return new BackupException(path + " is corrupt: " + reason + "; use another snapshot");
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
