package io.quorate.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.raft.host.RaftConfig;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Threads must not keep buffers of large messages. The test uses a separate process, because jraft reads the limit only
 * once.
 */
class JraftBuffersTest {
  private static final String NONE = "buffers kept per thread: 0";

  @Test
  void threadsKeepNoBuffers(@TempDir Path directory) throws Exception {
    Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Opened.class.getName(),
            directory.toString())
        .redirectErrorStream(true)
        .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(output).contains(NONE);
    assertThat(process.waitFor()).isZero();
  }

  /** Opens a host like a store does, and prints how many buffers its threads may keep. */
  static final class Opened {
    private Opened() {}

    public static void main(String[] arguments) {
      try (RaftDatabase database =
          RaftDatabase.open(Path.of(arguments[0]), List.of(), RaftDatabaseConfig.defaults())) {
        RaftHost host = RaftHost.open(
            RaftConfig.defaults(1, 1, 1),
            database,
            store -> Optional.empty(),
            address -> {
              throw new IllegalStateException("no store to connect to: " + address);
            },
            new SimpleMeterRegistry());
        ByteBufferCollector.allocateByRecyclers(1 << 20).recycle();
        System.out.println("buffers kept per thread: " + ByteBufferCollector.threadLocalSize());
        host.close();
      }
    }
  }
}
