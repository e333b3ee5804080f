package io.quorate.bench.ycsb;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;

/**
 * The files in which YCSB's client logs a histogram for each kind of operation and each second. Not
 * thread-safe.
 */
final class IntervalLogs {
  private static final String SUFFIX = ".hdr";

  private final Path directory;
  private long startMillis = System.currentTimeMillis();

  IntervalLogs(Path directory) {
    this.directory = directory;
  }

  /** Returns the binding with the properties that switch the logs on. */
  YcsbBinding enabledIn(YcsbBinding binding) {
    Map<String, String> properties = new HashMap<>(binding.properties());
    properties.put("hdrhistogram.fileoutput", "true");
    properties.put("hdrhistogram.output.path", directory + File.separator);
    return new YcsbBinding(binding.type(), binding.classPath(), binding.options(), properties);
  }

  /** Receives the lines of the client's standard error, one of which marks the start of the run. */
  void onProgress(String line) {
    if (line.startsWith("Starting test")) {
      startMillis = System.currentTimeMillis();
    }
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

  private void add(String kind, Path file, Timeline timeline) throws IOException {
    try (HistogramLogReader log = new HistogramLogReader(file.toFile())) {
      while (log.nextIntervalHistogram() instanceof Histogram micros) {
        timeline.add(
            kind,
            (micros.getStartTimeStamp() - startMillis) / 1e3,
            (micros.getEndTimeStamp() - startMillis) / 1e3,
            micros);
      }
    }
  }
}
