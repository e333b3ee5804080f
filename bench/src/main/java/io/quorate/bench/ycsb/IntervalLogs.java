package io.quorate.bench.ycsb;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;

/** The files in which YCSB's client logs a histogram for each kind of operation and each second. */
final class IntervalLogs {
  private static final String SUFFIX = ".hdr";

  private final Path directory;

  IntervalLogs(Path directory) {
    this.directory = directory;
  }

  /** Adds the properties that switch the logs on. */
  void enableIn(Properties properties) {
    properties.setProperty("hdrhistogram.fileoutput", "true");
    properties.setProperty("hdrhistogram.output.path", directory + File.separator);
  }

  /** Reads the logs after the client has ended. */
  void addTo(Timeline timeline) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : files) {
        String kind = file.getFileName().toString().replace(SUFFIX, "");
        if (!kind.equals("CLEANUP")) {
          add(kind, file, timeline);
        }
      }
    }
  }

  private static void add(String kind, Path file, Timeline timeline) throws IOException {
    try (HistogramLogReader log = new HistogramLogReader(file.toFile())) {
      while (log.nextIntervalHistogram() instanceof Histogram micros) {
        timeline.add(
            kind,
            timeline.secondOf(micros.getStartTimeStamp()),
            timeline.secondOf(micros.getEndTimeStamp()),
            micros);
      }
    }
  }
}
