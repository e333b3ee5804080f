package io.quorate.datamove.sink;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Texts by name in the first partition of a compacted topic: the checkpoints of feeds, which are
 * written in the same transactions as the changes. Thread-safe.
 */
final class KafkaCheckpoints implements CheckpointReader {
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Longer than the default transaction timeout: an open transaction of another feed hides what
   * follows it.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(75);

  private final KafkaSettings settings;
  private final TopicPartition partition;

  /** Creates a reader of the checkpoints that belong to a topic of changes. */
  KafkaCheckpoints(KafkaSettings settings, String changes) {
    this.settings = settings;
    this.partition = partition(changes);
  }

  private static TopicPartition partition(String changes) {
    return new TopicPartition(topic(changes), 0);
  }

  /** Returns the name of the topic with the checkpoints of a topic of changes. */
  static String topic(String changes) {
    return changes + "-checkpoints";
  }

  static ProducerRecord<byte[], byte[]> record(String changes, String name, String text) {
    return new ProducerRecord<>(
        topic(changes),
        partition(changes).partition(),
        name.getBytes(StandardCharsets.UTF_8),
        text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the first committed text with the name, without reading what follows it. */
  Optional<String> first(String name) throws IOException, InterruptedException {
    return read(name, IsolationLevel.READ_COMMITTED, true);
  }

  /** {@inheritDoc} Transactions that are open at the call are awaited. */
  @Override
  public Optional<String> last(String name) throws IOException, InterruptedException {
    return read(name, IsolationLevel.READ_COMMITTED, false);
  }

  /**
   * Returns the last text with the name that was written without a transaction. Open transactions
   * do not delay it.
   */
  Optional<String> lastOutsideTransactions(String name) throws IOException, InterruptedException {
    return read(name, IsolationLevel.READ_UNCOMMITTED, false);
  }

  private Optional<String> read(String name, IsolationLevel isolation, boolean first)
      throws IOException, InterruptedException {
    byte[] key = name.getBytes(StandardCharsets.UTF_8);
    Optional<String> found = Optional.empty();
    try (Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings.consumer(isolation))) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = end();
      long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
      while (consumer.position(partition) < end && !(first && found.isPresent())) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IOException("topic " + partition.topic() + " could not be read within "
              + TIMEOUT.toSeconds() + " s: another producer holds a transaction open");
        }
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          if (Arrays.equals(record.key(), key) && !(first && found.isPresent())) {
            found = Optional.of(new String(record.value(), StandardCharsets.UTF_8));
          }
        }
      }
      return found;
    } catch (KafkaException e) {
      throw KafkaFailures.retriable(e);
    }
  }

  /** Returns the end of the partition, including open transactions. */
  private long end() {
    try (Consumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(settings.consumer(IsolationLevel.READ_UNCOMMITTED))) {
      return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
    }
  }
}
