package io.quorate.datamove.sink;

import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.watch.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Converts changes into Kafka records. The key determines the partition, so the changes of a key
 * remain in order. A deletion has no value. The headers are decimal numbers and words as text.
 * Pure.
 */
final class KafkaRecords {
  private KafkaRecords() {}

  static List<ProducerRecord<byte[], byte[]>> of(String topic, ChangeBatch batch) {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (KeyValue kv : batch.copied()) {
      records.add(version(topic, "copy", kv));
    }
    for (WatchEvent event : batch.changes()) {
      records.add(
          event.type() == WatchEvent.Type.PUT
              ? version(topic, name(event.type()), event.kv())
              : record(topic, name(event.type()), event.revision(), event.kv(), null));
    }
    return records;
  }

  private static String name(WatchEvent.Type type) {
    return type.name().toLowerCase(Locale.ROOT);
  }

  private static ProducerRecord<byte[], byte[]> version(String topic, String type, KeyValue kv) {
    ProducerRecord<byte[], byte[]> record =
        record(topic, type, kv.modRevision(), kv, kv.value().unsafeArray());
    header(record, "version", Long.toString(kv.version()));
    if (kv.ttlMillis() != 0) {
      header(record, "ttl_ms", Long.toString(kv.ttlMillis()));
    }
    if (kv.lease() != 0) {
      header(record, "lease", Long.toString(kv.lease()));
    }
    return record;
  }

  private static ProducerRecord<byte[], byte[]> record(
      String topic, String type, long revision, KeyValue kv, byte @Nullable [] value) {
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, kv.key().unsafeArray(), value);
    header(record, "type", type);
    header(record, "revision", Long.toString(revision));
    return record;
  }

  private static void header(ProducerRecord<byte[], byte[]> record, String name, String value) {
    record.headers().add(name, value.getBytes(StandardCharsets.UTF_8));
  }
}
