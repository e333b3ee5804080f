package io.quorate.bench.ycsb;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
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
    // Only HdrHistogram writes them, so it runs beside another type.
    String type = properties.getProperty("measurementtype", "hdrhistogram");
    if (!type.startsWith("hdrhistogram")) {
      properties.setProperty("measurementtype", "hdrhistogram+" + type);
    }
    // A longer interval could not be divided at the end of the warm-up.
    properties.setProperty("status.interval", "1");
    properties.setProperty("hdrhistogram.fileoutput", "true");
    properties.setProperty("hdrhistogram.output.path", directory + File.separator);
  }

  /** Reads the logs after the client has ended. */
  void addTo(Timeline timeline) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : files) {
        String kind = YcsbText.plainKind(file.getFileName().toString().replace(SUFFIX, ""));
        if (YcsbText.isLatency(kind)) {
          truncateAfterLastLine(file);
          add(kind, file, timeline);
        }
      }
    }
  }

  /** A client that was stopped may have written a part of a line. */
  private static void truncateAfterLastLine(Path file) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
      long length = log.length();
      for (; length > 0; length--) {
        log.seek(length - 1);
        if (log.read() == '\n') {
          break;
        }
      }
      log.setLength(length);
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
