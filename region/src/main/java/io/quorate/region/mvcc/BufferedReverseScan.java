package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;

/** Reverses a scan by reading all of it into memory. Not thread-safe. */
final class BufferedReverseScan implements KeyCursor {
  private final List<KeyVersion> keys = new ArrayList<>();
  private int position;

  BufferedReverseScan(KeyCursor ascending) {
    while (ascending.next()) {
      keys.add(new KeyVersion(ascending.key(), ascending.version()));
    }
    position = keys.size();
  }

  @Override
  public boolean next() {
    return --position >= 0;
  }

  @Override
  public Bytes key() {
    return keys.get(position).key();
  }

  @Override
  public boolean isLive() {
    return version().isLive();
  }

  @Override
  public Version version() {
    return keys.get(position).version();
  }

  @Override
  public void close() {}
}
