package io.quorate.datamove.feed;

import io.quorate.client.changes.BufferedChangeSink;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.Checkpoint;
import io.quorate.datamove.transfer.ProgressListener;
import java.io.IOException;
import java.util.Optional;

/** Notifies a listener before a sink writes. */
class ReportingSink implements ChangeSink {
  private final ChangeSink sink;
  private final ProgressListener listener;

  private ReportingSink(ChangeSink sink, ProgressListener listener) {
    this.sink = sink;
    this.listener = listener;
  }

  /**
   * The result is a {@link BufferedChangeSink} if the sink is one: that decides when the checkpoint
   * advances.
   */
  static ChangeSink of(ChangeSink sink, ProgressListener listener) {
    return sink instanceof BufferedChangeSink buffered
        ? new Buffered(buffered, listener)
        : new ReportingSink(sink, listener);
  }

  @Override
  public Optional<Checkpoint> resume() throws IOException, InterruptedException {
    return sink.resume();
  }

  @Override
  public void store(ChangeBatch batch) throws IOException, InterruptedException {
    listener.onWriting();
    sink.store(batch);
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  private static final class Buffered extends ReportingSink implements BufferedChangeSink {
    private final BufferedChangeSink buffered;

    Buffered(BufferedChangeSink sink, ProgressListener listener) {
      super(sink, listener);
      this.buffered = sink;
    }

    @Override
    public Optional<Checkpoint> sync() throws IOException, InterruptedException {
      return buffered.sync();
    }
  }
}
