package io.quorate.datamove.sink;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.changes.Checkpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Finds the last complete checkpoint in the bytes of a file that {@link ChangeJson} wrote. What
 * follows it is the rest of an interrupted write. Not thread-safe.
 */
final class CheckpointScan {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final byte[] START = "{\"type\":\"checkpoint\",".getBytes(StandardCharsets.UTF_8);

  /** The current line, as long as it can be a checkpoint. */
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  private boolean candidate = true;
  private boolean corrupt;
  private long position;
  private long end;
  private Optional<Checkpoint> last = Optional.empty();

  /** Reads the next bytes of the file. */
  void add(byte[] bytes, int length) throws IOException {
    for (int i = 0; i < length && !corrupt; i++) {
      add(bytes[i]);
    }
  }

  private void add(byte next) throws IOException {
    position++;
    if (next == 0) {
      // JSON has no such byte. After a power failure it stands for data that was not written.
      corrupt = true;
    } else if (next == '\n') {
      if (candidate && line.size() > START.length) {
        last = Optional.of(Checkpoint.parse(
            MAPPER.readTree(line.toByteArray()).path("checkpoint").asText()));
        end = position;
      }
      line.reset();
      candidate = true;
    } else if (candidate) {
      candidate = line.size() >= START.length || next == START[line.size()];
      line.write(next);
    }
  }

  /** Returns the last checkpoint; empty if the file has none. */
  Optional<Checkpoint> last() {
    return last;
  }

  /** Returns the position after the line of the last checkpoint; 0 if there is none. */
  long end() {
    return end;
  }
}
