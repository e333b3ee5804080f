package io.quorate.soak.watch;

import io.quorate.model.KeyRange;
import org.jspecify.annotations.Nullable;

/** A watch of a soak test that continues after faults and records what it receives. Thread-safe. */
interface Watcher extends AutoCloseable {
  KeyRange range();

  WatchedRecord record();

  void requestProgress();

  /** Returns why the watch has ended; null while it continues. */
  @Nullable
  String failure();

  @Override
  void close();
}
