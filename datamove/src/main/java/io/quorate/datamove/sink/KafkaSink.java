package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.Checkpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Writes each batch and its checkpoint in one Kafka transaction. A new sink with the same
 * transactional id fences the earlier one. Not thread-safe.
 */
final class KafkaSink implements ChangeSink {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ProducerFactory producers;
  private final CheckpointReader checkpoints;
  private final String topic;
  private final String name;
  private @Nullable Producer<byte[], byte[]> producer;
  private Transaction transaction = Transaction.NONE;

  /** Creates producers with the transactional id of the feed. */
  @FunctionalInterface
  interface ProducerFactory {
    /**
     * Creates a producer, unless another process has taken the feed over.
     *
     * @throws io.quorate.client.changes.ChangeSinkException if one has
     */
    Producer<byte[], byte[]> create() throws IOException, InterruptedException;
  }

  /** State of the last transaction. */
  private enum Transaction {
    NONE,
    OPEN,
    /** The commit was requested, and its outcome is unknown. */
    COMMITTING
  }

  /**
   * Creates a sink.
   *
   * @param name of the checkpoint
   */
  KafkaSink(ProducerFactory producers, CheckpointReader checkpoints, String topic, String name) {
    this.producers = producers;
    this.checkpoints = checkpoints;
    this.topic = topic;
    this.name = name;
  }

  @Override
  public Optional<Checkpoint> resume() throws IOException, InterruptedException {
    try {
      finishTransaction();
    } catch (KafkaException e) {
      throw KafkaFailures.retriable(e);
    }
    return checkpoints.last(name).map(Checkpoint::parse);
  }

  /**
   * Ends the last transaction, so that it can no longer take effect after the checkpoint is read.
   */
  private void finishTransaction() throws IOException, InterruptedException {
    Producer<byte[], byte[]> last = producer;
    if (last != null) {
      try {
        // The same producer, since only it learns that another process has fenced it. A new one
        // would fence that process.
        end(last);
        transaction = Transaction.NONE;
        return;
      } catch (ProducerFencedException | RetriableException e) {
        throw e;
      } catch (KafkaException | IllegalStateException e) {
        // This producer cannot continue. The next one ends its transaction.
        last.close(Duration.ZERO);
        producer = null;
      }
    }
    Producer<byte[], byte[]> next = producers.create();
    try {
      next.initTransactions();
    } catch (KafkaException e) {
      next.close(Duration.ZERO);
      throw e;
    }
    producer = next;
    transaction = Transaction.NONE;
  }

  private void end(Producer<byte[], byte[]> last) {
    if (transaction == Transaction.COMMITTING) {
      try {
        last.commitTransaction();
        return;
      } catch (ProducerFencedException | RetriableException e) {
        throw e;
      } catch (KafkaException e) {
        // A record was not written, so nothing was committed.
        transaction = Transaction.OPEN;
      }
    }
    if (transaction == Transaction.OPEN) {
      last.abortTransaction();
    }
  }

  @Override
  public void store(ChangeBatch batch) throws IOException, InterruptedException {
    Producer<byte[], byte[]> open = producer;
    if (open == null) {
      throw new IOException("the Kafka producer was closed after a failure");
    }
    try {
      // Before the call: a producer that cannot begin a transaction must be replaced, too.
      transaction = Transaction.OPEN;
      open.beginTransaction();
      for (ProducerRecord<byte[], byte[]> record : KafkaRecords.of(topic, batch)) {
        send(open, record);
      }
      send(open, KafkaCheckpoints.record(topic, name, batch.checkpoint().toString()));
      // Fails if any of the records was not written.
      transaction = Transaction.COMMITTING;
      open.commitTransaction();
      transaction = Transaction.NONE;
    } catch (KafkaException e) {
      throw KafkaFailures.retriable(e);
    }
  }

  /**
   * Fails at once if there is no connection: otherwise every record of the batch would wait for
   * one.
   */
  private static void send(Producer<byte[], byte[]> open, ProducerRecord<byte[], byte[]> record)
      throws IOException, InterruptedException {
    Future<RecordMetadata> sent = open.send(record);
    if (sent.isDone()) {
      try {
        sent.get();
      } catch (ExecutionException e) {
        throw KafkaFailures.retriable(e);
      }
    }
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close(CLOSE_TIMEOUT);
    }
  }
}
