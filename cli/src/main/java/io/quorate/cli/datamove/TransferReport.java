package io.quorate.cli.datamove;

import io.quorate.cli.option.ClientOptions;
import io.quorate.datamove.transfer.ProgressListener;
import java.io.PrintWriter;

/**
 * Prints the progress of a transfer, and records for the exit code that it has written.
 * Thread-safe.
 */
final class TransferReport implements ProgressListener {

  private final PrintWriter err;
  private final ClientOptions cluster;
  private final String afterFailure;

  /**
   * @param afterFailure what has been written and what to do, if the transfer fails after its first
   *     write
   */
  TransferReport(PrintWriter err, ClientOptions cluster, String afterFailure) {
    this.err = err;
    this.cluster = cluster;
    this.afterFailure = afterFailure;
  }

  @Override
  public void onLine(String line) {
    err.println(line);
  }

  @Override
  public void onWriting() {
    cluster.markWritten(afterFailure);
  }
}
