package io.quorate.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Observes calls of {@code FileChannel.force}. A test that kills a process cannot notice a missing
 * one, since the kernel keeps the data.
 */
public final class FileSyncs {
  /** Code that writes files. */
  public interface Action {
    void run() throws IOException;
  }

  private FileSyncs() {}

  /** Returns the files and directories that this thread syncs during the action, in their order. */
  public static List<Path> during(Action action) throws IOException {
    Path events = Files.createTempFile("syncs-", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      action.run();
      recording.stop();
      recording.dump(events);
      return RecordingFile.readAllEvents(events).stream()
          .filter(event -> event.getEventType().getName().equals("jdk.FileForce")
              && Thread.currentThread().getName().equals(event.getThread().getJavaName()))
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> Path.of(event.getString("path")))
          .toList();
    } finally {
      Files.delete(events);
    }
  }
}
