package io.quorate.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.raft.host.RaftConfig;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the patches that affect the whole process. It is a separate one, because jraft initializes
 * them only once.
 */
class JraftPatchesTest {
  private static final String NONE = "buffers kept per thread: 0";

  @Test
  void threadsKeepNoBuffersAndTheJvmKeepsItsSignal(@TempDir Path directory) throws Exception {
    Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Opened.class.getName(),
            directory.toString())
        .redirectErrorStream(true)
        .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(output).contains(NONE, "signal handler kept: true");
    assertThat(process.waitFor()).isZero();
  }

  /** Opens a host like a store does, and prints what the patches have changed. */
  static final class Opened {
    private Opened() {}

    private static List<String> signalHandler() throws JMException {
      Object info = ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"), "vmInfo", null, null);
      return info.toString().lines().filter(line -> line.contains("SIGUSR2:")).toList();
    }

    public static void main(String[] arguments) throws Exception {
      List<String> handler = signalHandler();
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
        Class.forName(NodeImpl.class.getName());
        System.out.println(
            "signal handler kept: " + (!handler.isEmpty() && handler.equals(signalHandler())));
        host.close();
      }
    }
  }
}
