package io.quorate.cli.datamove;

import io.quorate.cli.text.Quantities;
import io.quorate.datamove.sink.ChangeJson;
import io.quorate.datamove.sink.ChangeTarget;
import io.quorate.datamove.sink.FileTarget;
import io.quorate.datamove.sink.KafkaSettings;
import io.quorate.datamove.sink.KafkaTarget;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the destination of {@code quorate changes}. Filled in by picocli. */
final class SinkOptions {
  private static final int PARALLEL_MAX = 64;

  @Option(
      names = "--to-files",
      paramLabel = "DIR",
      description =
          "Write the changes as JSON lines into numbered files. A later start continues there.")
  private @Nullable Path files;

  @Option(
      names = "--file-size",
      paramLabel = "SIZE",
      defaultValue = "64MiB",
      converter = Quantities.Size.class,
      description = "Size from which on --to-files begins a new file. Default: ${DEFAULT-VALUE}.")
  private long fileBytes;

  @Option(
      names = "--to-kafka",
      paramLabel = "HOST:PORT,…",
      description =
          "Write the changes to a Kafka topic, exactly once. A later start continues there.")
  private @Nullable String kafka;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Kafka topic. It is created if it does not exist.")
  private @Nullable String topic;

  @Option(
      names = "--kafka-config",
      paramLabel = "FILE",
      description = "Properties of the Kafka clients, for example security.protocol.")
  private @Nullable Path kafkaConfig;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of feeds into the files or topic. Each has a part of the keys and an order of its own. Applies at the first start. Default: ${DEFAULT-VALUE}.")
  private int parallel;

  @Option(
      names = "--retry-for",
      paramLabel = "TIME",
      description =
          "Exit if the files or Kafka cannot be written for so long. Default: --keep-history.")
  private @Nullable Duration retryFor;

  int parallel() {
    return parallel;
  }

  Optional<Duration> retryFor() {
    return Optional.ofNullable(retryFor);
  }

  /** Returns whether the changes go to files or Kafka, not to standard output. */
  boolean isUsed() {
    if (files != null && kafka != null) {
      throw new IllegalArgumentException("--to-files and --to-kafka cannot be used together");
    }
    if ((kafka == null) != (topic == null) || (kafka == null && kafkaConfig != null)) {
      throw new IllegalArgumentException("--to-kafka, --topic and --kafka-config belong together");
    }
    if (parallel < 1 || parallel > PARALLEL_MAX) {
      throw new IllegalArgumentException("--parallel must be from 1 to " + PARALLEL_MAX);
    }
    if (parallel > 1 && files == null && kafka == null) {
      throw new IllegalArgumentException("--parallel needs --to-files or --to-kafka");
    }
    return files != null || kafka != null;
  }

  /** Returns whether the destination can store previous values. */
  boolean hasPrevious() {
    return kafka == null;
  }

  /** Returns the default name of the feed. */
  Optional<String> name() {
    return Optional.ofNullable(topic)
        .or(() -> Optional.ofNullable(files)
            .map(path -> String.valueOf(path.toAbsolutePath().normalize().getFileName())));
  }

  /**
   * Opens the destination.
   *
   * @param part its subdirectory, or the end of its topic; may be empty
   */
  ChangeTarget open(String name, String part, ChangeJson json) throws InterruptedException {
    if (files != null) {
      return new FileTarget(files.resolve(part), fileBytes, json);
    }
    if (kafka != null && topic != null) {
      return KafkaTarget.open(
          KafkaSettings.of(kafka, kafkaProperties()),
          part.isEmpty() ? topic : topic + "." + part,
          name);
    }
    throw new IllegalStateException("no destination was given");
  }

  private Properties kafkaProperties() {
    Properties properties = new Properties();
    if (kafkaConfig != null) {
      try (InputStream in = Files.newInputStream(kafkaConfig)) {
        properties.load(in);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + kafkaConfig + ": " + e, e);
      }
    }
    return properties;
  }
}
