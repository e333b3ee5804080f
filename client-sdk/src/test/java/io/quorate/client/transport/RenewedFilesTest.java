package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when files are read again, with a manual clock. */
class RenewedFilesTest {
  @TempDir
  Path directory;

  private final AtomicLong nanos = new AtomicLong();
  private Path file;
  private String taken = "";
  private int reads;

  @BeforeEach
  void write() throws IOException {
    file = Files.writeString(directory.resolve("ca.pem"), "first");
  }

  private RenewedFiles renewed() throws Exception {
    return new RenewedFiles(List.of(file), nanos::get, () -> {
      reads++;
      String text = Files.readString(file);
      if (text.equals("broken")) {
        throw new IOException(text);
      }
      taken = text;
    });
  }

  private void checkAfter(RenewedFiles files, long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    files.check();
  }

  @Test
  void changedFilesAreReloadedAtMostOnceASecond() throws Exception {
    RenewedFiles files = renewed();
    assertThat(taken).isEqualTo("first");
    Files.writeString(file, "a second one");
    checkAfter(files, 999);
    assertThat(taken).isEqualTo("first");
    checkAfter(files, 1);
    assertThat(taken).isEqualTo("a second one");
    checkAfter(files, 5_000);
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void unusableOrMissingFilesKeepTheLastVersion() throws Exception {
    RenewedFiles files = renewed();
    Files.writeString(file, "broken");
    checkAfter(files, 1_000);
    Files.delete(file);
    checkAfter(files, 1_000);
    assertThat(taken).isEqualTo("first");
    Files.writeString(file, "mended");
    checkAfter(files, 1_000);
    assertThat(taken).isEqualTo("mended");
  }

  /**
   * The file was read during a write. It may then have the same time and size as the complete file.
   */
  @Test
  void unusableFileIsReloadedEvenIfItSeemsUnchanged() throws Exception {
    RenewedFiles files = renewed();
    Files.writeString(file, "broken");
    var when = Files.getLastModifiedTime(file);
    checkAfter(files, 1_000);
    Files.writeString(file, "mended");
    Files.setLastModifiedTime(file, when);
    checkAfter(files, 1_000);
    assertThat(taken).isEqualTo("mended");
  }

  @Test
  void unusableFilesAreRefusedAtStart() throws Exception {
    Files.writeString(file, "broken");
    assertThatThrownBy(this::renewed).isInstanceOf(IOException.class).hasMessage("broken");
  }
}
