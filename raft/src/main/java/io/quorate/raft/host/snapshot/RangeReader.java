package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A range snapshot that is offered to another replica, or was received and is about to be
 * installed. jraft closes it.
 */
public final class RangeReader extends FilelessReader {
  private final String uri;
  private final @Nullable Path files;
  private final byte[] description;

  private RangeReader(SnapshotMeta meta, String uri, @Nullable Path files, byte[] description) {
    super(meta);
    this.uri = uri;
    this.files = files;
    this.description = description;
  }

  /** Creates the reader on the leader. */
  static RangeReader offered(SnapshotMeta meta, String uri) {
    return new RangeReader(meta, uri, null, new byte[0]);
  }

  /** Creates the reader on the receiver. */
  static RangeReader fetched(SnapshotMeta meta, Path files, byte[] description) {
    return new RangeReader(meta, "", files, description);
  }

  Path files() {
    if (files == null) {
      throw new IllegalStateException(
          "a snapshot offered to another store cannot be installed here");
    }
    return files;
  }

  byte[] description() {
    return description;
  }

  @Override
  public String generateURIForCopy() {
    return uri;
  }

  /**
   * Does nothing. Offered snapshots are kept for retries, and the installation deletes received
   * ones.
   */
  @Override
  public void close() {}
}
