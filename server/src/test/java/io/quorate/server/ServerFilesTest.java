package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.PlacementSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a server have the bytes that earlier builds wrote. */
class ServerFilesTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden");

  @Test
  void inheritedSettingsStayReadable(@TempDir Path directory) throws IOException {
    PlacementSettings settings = PlacementSettings.newBuilder()
        .putSchedule("location-labels", "zone")
        .setRetentionMode("PERIODIC")
        .setRetentionAmount(3)
        .setUsersMayCompact(true)
        .setTokenTtlMs(5)
        .setBackendQuota(6)
        .build();
    ServerFiles.SETTINGS.write(directory, settings);
    assertThat(directory.resolve("pd-settings"))
        .hasSameTextualContentAs(GOLDEN.resolve("pd-settings"));
    assertThat(ServerFiles.SETTINGS.read(GOLDEN)).contains(settings);
  }
}
