package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeSink;
import java.io.IOException;

/** Destination of a feed with one or more parts. Thread-safe. */
public interface ChangeTarget extends AutoCloseable {
  /**
   * Returns the stored plan of the feed. At the first start, it stores a new one.
   *
   * @throws io.quorate.client.changes.ChangeSinkException if the destination has changes of other
   *     keys
   */
  FeedPlan plan(FeedPlan fresh) throws IOException, InterruptedException;

  /** Returns what distinguishes this destination from all others. */
  String id();

  /**
   * Creates the sink of a part.
   *
   * @param part number from 1
   */
  ChangeSink sink(int part);

  @Override
  void close();
}
