package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeSinkException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Decides whether a failed request to Kafka is repeated. Pure. */
final class KafkaFailures {
  /** Failures that a retry cannot correct, and what to do about them. */
  private static final List<Final> FINAL = List.of(
      new Final(
          ProducerFencedException.class,
          "another process with the same --name continues this feed"),
      new Final(
          RecordTooLargeException.class,
          "a value is larger than Kafka accepts: raise max.message.bytes of the topic"),
      new Final(AuthenticationException.class, "Kafka rejected the login: check --kafka-config"),
      new Final(AuthorizationException.class, "Kafka denied the access"),
      new Final(InvalidTopicException.class, "Kafka rejected the name of the topic"),
      new Final(UnsupportedVersionException.class, "the Kafka broker is too old"),
      new Final(ConfigException.class, "the configuration of the Kafka client is invalid"));

  private record Final(Class<? extends Exception> type, String meaning) {}

  private KafkaFailures() {}

  /**
   * Returns the failure as one that is retried.
   *
   * @throws ChangeSinkException if a retry cannot help
   */
  static IOException retriable(Exception thrown) throws InterruptedException {
    Throwable failure = thrown instanceof ExecutionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InterruptException) {
        throw new InterruptedException(cause.getMessage());
      }
      Throwable each = cause;
      Optional<Final> known =
          FINAL.stream().filter(row -> row.type().isInstance(each)).findFirst();
      if (known.isPresent()) {
        throw new ChangeSinkException(known.get().meaning() + ": " + cause.getMessage(), failure);
      }
    }
    return new IOException(String.valueOf(failure.getMessage()), failure);
  }
}
