package io.quorate.cli;

import io.quorate.testing.FreeBase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/**
 * A Kafka broker with its controller. It has a process of its own, because Kafka halts its JVM at a
 * fatal fault, such as a port in use. The process ends with its standard input.
 */
final class KafkaBroker implements AutoCloseable {
  private static final String STARTED = "started";

  private final Process process;
  private final String address;

  private KafkaBroker(Process process, String address) {
    this.process = process;
    this.address = address;
  }

  static KafkaBroker start(Path directory) throws IOException {
    int base = FreeBase.port(2);
    String address = "127.0.0.1:" + base;
    Path log = directory.resolve("broker.log");
    Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            KafkaBroker.class.getName(),
            writeConfig(directory, address, "127.0.0.1:" + (base + 1)).toString())
        .redirectError(log.toFile())
        .start();
    if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch(STARTED::equals)) {
      throw new IOException("the broker did not start: " + Files.readString(log));
    }
    return new KafkaBroker(process, address);
  }

  private static Path writeConfig(Path directory, String address, String controller)
      throws IOException {
    Properties properties = new Properties();
    properties.putAll(Map.ofEntries(
        Map.entry("process.roles", "broker,controller"),
        Map.entry("node.id", "1"),
        Map.entry("controller.quorum.voters", "1@" + controller),
        Map.entry("controller.listener.names", "CONTROLLER"),
        Map.entry("listeners", "PLAINTEXT://" + address + ",CONTROLLER://" + controller),
        Map.entry("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"),
        Map.entry("log.dirs", directory.resolve("data").toString()),
        Map.entry("num.partitions", "3"),
        Map.entry("offsets.topic.replication.factor", "1"),
        Map.entry("transaction.state.log.replication.factor", "1"),
        Map.entry("transaction.state.log.min.isr", "1"),
        // By default 128 MiB.
        Map.entry("log.cleaner.dedupe.buffer.size", "4194304"),
        Map.entry("transaction.state.log.num.partitions", "2")));
    Path file = directory.resolve("server.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
    return file;
  }

  /** Runs the broker of the configuration file that is the only argument. */
  public static void main(String[] arguments) {
    try {
      String file = arguments[0];
      String[] format = {"format", "--cluster-id", Uuid.randomUuid().toString(), "--config", file};
      if (StorageTool.execute(format, System.err) == 0) {
        new KafkaRaftServer(new KafkaConfig(Utils.loadProps(file)), Time.SYSTEM).startup();
        System.out.println(STARTED);
        System.in.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(KafkaBroker.class).error("broker failed", e);
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  String address() {
    return address;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
