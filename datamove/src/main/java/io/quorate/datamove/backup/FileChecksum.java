package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.function.Consumer;

/** The SHA-256 with which snapshot files of Quorate and of etcd end. Stateless. Blocks on I/O. */
final class FileChecksum {
  private static final int BUFFER_BYTES = 1 << 20;

  private FileChecksum() {}

  /**
   * Compares the end of a file with the checksum of everything before it, and returns the size of
   * the file.
   */
  static long verifySha256(Path file, Consumer<String> progress) {
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      long size = Files.size(file);
      long left = size - SnapshotFile.SUM_BYTES;
      ChecksumProgress done = ChecksumProgress.of(size, progress);
      byte[] buffer = new byte[BUFFER_BYTES];
      while (left > 0) {
        int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
        if (read <= 0) {
          break;
        }
        digest.update(buffer, 0, read);
        done.accept(read);
        left -= read;
      }
      if (left != 0 || !Arrays.equals(digest.digest(), in.readNBytes(SnapshotFile.SUM_BYTES))) {
        throw new BackupException(
            file + " is corrupt or incomplete: checksum mismatch; use another copy");
      }
      return size;
    } catch (IOException e) {
      throw new BackupException("cannot read " + file + ": " + e, e);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
