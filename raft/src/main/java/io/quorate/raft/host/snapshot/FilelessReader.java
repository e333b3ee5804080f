package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot for which jraft knows only the metadata. It contains no files that jraft would list or
 * copy. jraft closes it.
 */
public abstract class FilelessReader extends SnapshotReader {
  private final SnapshotMeta meta;

  FilelessReader(SnapshotMeta meta) {
    this.meta = meta;
  }

  @Override
  public SnapshotMeta load() {
    return meta;
  }

  @Override
  public boolean init(@Nullable Void options) {
    return true;
  }

  @Override
  public void shutdown() {}

  @Override
  public String getPath() {
    return "index " + meta.getLastIncludedIndex();
  }

  @Override
  public Set<String> listFiles() {
    return Set.of();
  }

  @Override
  public @Nullable Message getFileMeta(String fileName) {
    return null;
  }
}
