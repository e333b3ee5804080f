package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeSinkException;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/**
 * The process that a feed into Kafka belongs to: the last one that was started. Kafka fences the
 * producers of the earlier ones, but does not always tell them why they failed, and a new producer
 * would fence its successor. Thread-safe.
 */
final class KafkaOwner {
  private final String id = UUID.randomUUID().toString();
  private final KafkaSettings settings;
  private final KafkaCheckpoints checkpoints;
  private final String topic;
  private final String key;

  /**
   * Creates an owner, which does not own the feed yet.
   *
   * @param topic topic of the changes
   * @param name name of the feed
   */
  KafkaOwner(KafkaSettings settings, KafkaCheckpoints checkpoints, String topic, String name) {
    this.settings = settings;
    this.checkpoints = checkpoints;
    this.topic = topic;
    this.key = "owner/" + name;
  }

  /**
   * Takes the feed over. Must be called before the first producer fences those of the previous
   * owner.
   */
  void claim() throws IOException, InterruptedException {
    try (Producer<byte[], byte[]> producer = new KafkaProducer<>(settings.producer())) {
      producer.send(KafkaCheckpoints.record(topic, key, id)).get();
    } catch (KafkaException | ExecutionException e) {
      throw KafkaFailures.retriable(e);
    }
  }

  /**
   * Checks that no other process has taken the feed over.
   *
   * @throws ChangeSinkException if one has
   */
  void check() throws IOException, InterruptedException {
    if (!checkpoints.lastOutsideTransactions(key).equals(Optional.of(id))) {
      throw new ChangeSinkException("another process with the same --name continues this feed");
    }
  }
}
