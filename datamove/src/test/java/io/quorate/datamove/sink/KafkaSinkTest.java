package io.quorate.datamove.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/** The sink with Kafka's simulated producer. */
class KafkaSinkTest {
  private static final ChangeBatch BATCH = new ChangeBatch(
      List.of(),
      List.of(
          new WatchEvent(
              WatchEvent.Type.PUT,
              new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), 3, 4, 2, 9),
              Optional.empty()),
          new WatchEvent(
              WatchEvent.Type.DELETE,
              new KeyValue(Bytes.utf8("b"), Bytes.EMPTY, 0, 5, 0, 0),
              Optional.empty())),
      Checkpoint.after(6));

  private final List<MockProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final KafkaSink sink =
      new KafkaSink(this::producer, this::committed, "orders", "checkpoint/orders/1");

  private boolean takenOver;

  private Producer<byte[], byte[]> producer() {
    if (takenOver) {
      throw new ChangeSinkException("scripted: taken over");
    }
    MockProducer<byte[], byte[]> producer =
        new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    producers.add(producer);
    return producer;
  }

  /** Returns the last committed checkpoint of all producers. */
  private Optional<String> committed(String name) {
    return producers.stream()
        .flatMap(producer -> producer.history().stream())
        .filter(record -> record.topic().equals("orders-checkpoints")
            && new String(record.key(), StandardCharsets.UTF_8).equals(name))
        .map(record -> new String(record.value(), StandardCharsets.UTF_8))
        .reduce((first, second) -> second);
  }

  private static String text(ProducerRecord<byte[], byte[]> record) {
    StringBuilder text = new StringBuilder(new String(record.key(), StandardCharsets.UTF_8));
    text.append('=')
        .append(
            record.value() == null ? "null" : new String(record.value(), StandardCharsets.UTF_8));
    for (Header header : record.headers()) {
      text.append(' ')
          .append(header.key())
          .append(':')
          .append(new String(header.value(), StandardCharsets.UTF_8));
    }
    return text.toString();
  }

  @Test
  void aBatchAndItsCheckpointAreOneTransaction() throws Exception {
    assertThat(sink.resume()).isEmpty();
    sink.store(BATCH);
    assertThat(producers).hasSize(1);
    assertThat(producers.get(0).commitCount()).isEqualTo(1);
    assertThat(producers.get(0).history().stream().map(KafkaSinkTest::text))
        .containsExactly(
            "a=1 type:put revision:4 version:2 lease:9",
            "b=null type:delete revision:5",
            "checkpoint/orders/1=6");
    assertThat(sink.resume()).contains(BATCH.checkpoint());
  }

  @Test
  void aCommitWithUnknownOutcomeIsFinishedByTheSameProducer() throws Exception {
    assertThat(sink.resume()).isEmpty();
    producers.get(0).commitTransactionException = new TimeoutException("scripted");
    assertThatThrownBy(() -> sink.store(BATCH)).isInstanceOf(IOException.class);
    assertThatThrownBy(sink::resume).as("still unknown").isInstanceOf(IOException.class);
    producers.get(0).commitTransactionException = null;
    assertThat(sink.resume()).contains(BATCH.checkpoint());
    assertThat(producers).hasSize(1);
  }

  @Test
  void aFailedRecordAbortsTheTransaction() throws Exception {
    assertThat(sink.resume()).isEmpty();
    producers.get(0).sendException = new TimeoutException("scripted");
    assertThatThrownBy(() -> sink.store(BATCH)).isInstanceOf(IOException.class);
    producers.get(0).sendException = null;
    assertThat(sink.resume()).isEmpty();
    sink.store(BATCH);
    assertThat(sink.resume()).contains(BATCH.checkpoint());
    assertThat(producers.get(0).history()).hasSize(3);
  }

  @Test
  void aFencedProcessEndsAndDoesNotFenceItsSuccessor() throws Exception {
    assertThat(sink.resume()).isEmpty();
    producers.get(0).fenceProducer();
    assertThatThrownBy(() -> sink.store(BATCH))
        .isInstanceOf(ChangeSinkException.class)
        .hasMessageContaining("another process with the same --name");
    assertThat(producers).hasSize(1);
  }

  /** A fenced producer does not always learn the reason. */
  @Test
  void aProducerThatCannotContinueIsReplacedUnlessTheFeedWasTakenOver() throws Exception {
    assertThat(sink.resume()).isEmpty();
    failForGood(producers.get(0));
    assertThatThrownBy(() -> sink.store(BATCH)).isInstanceOf(IOException.class);
    assertThat(sink.resume()).isEmpty();
    assertThat(producers).hasSize(2);
    sink.store(BATCH);
    failForGood(producers.get(1));
    assertThatThrownBy(() -> sink.store(BATCH)).isInstanceOf(IOException.class);
    takenOver = true;
    assertThatThrownBy(sink::resume).hasMessage("scripted: taken over");
    assertThat(producers).hasSize(2);
  }

  private static void failForGood(MockProducer<byte[], byte[]> producer) {
    producer.commitTransactionException = new KafkaException("scripted");
    producer.abortTransactionException = new KafkaException("scripted");
  }

  @Test
  void settingsThatBreakTheDeliveryAreRefused() {
    Properties file = new Properties();
    file.setProperty("acks", "1");
    assertThatThrownBy(() -> KafkaSettings.of("localhost:9092", file))
        .hasMessage("acks cannot be set: quorate sets it for exactly-once delivery");
    file.clear();
    file.setProperty("compression.type", "zstd");
    assertThatThrownBy(() -> KafkaSettings.of("localhost:9092", file))
        .hasMessage("compression.type zstd is not available: use gzip or none");
    file.setProperty("compression.type", "gzip");
    file.setProperty("client.id", "mine");
    assertThat(KafkaSettings.of("localhost:9092", file).producer("id"))
        .containsEntry("client.id", "mine")
        .containsEntry("acks", "all")
        .containsEntry("transactional.id", "id");
  }
}
