package io.quorate.lab.ycsb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import site.ycsb.WorkloadException;
import site.ycsb.workloads.CoreWorkload;

/**
 * A core workload whose inserts continue after those of earlier ones, also of other processes. YCSB
 * would number them from {@code recordcount} again, and so overwrite records. Only one such
 * workload may run on a database at a time.
 */
final class ContinuedWorkload extends CoreWorkload {
  private final Path countFile;

  private ContinuedWorkload(Path countFile) {
    this.countFile = countFile;
  }

  /** @param countFile has the number of records; it is missing before the first workload */
  static ContinuedWorkload begin(Properties properties, Path countFile)
      throws IOException, WorkloadException {
    Properties continued = new Properties();
    continued.putAll(properties);
    if (Files.exists(countFile)) {
      continued.setProperty("recordcount", Files.readString(countFile));
    }
    ContinuedWorkload workload = new ContinuedWorkload(countFile);
    workload.init(continued);
    return workload;
  }

  /** Saves the number of records. No operation may be in progress. */
  void end() throws IOException {
    Files.writeString(countFile, Long.toString(transactioninsertkeysequence.lastValue() + 1));
  }
}
