package io.quorate.datamove.sink;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Configuration of the Kafka clients: the user's properties, and those that exactly-once delivery
 * requires. Immutable.
 *
 * @param servers bootstrap servers
 * @param properties from the user's file
 */
public record KafkaSettings(String servers, Map<String, Object> properties) {
  /** Without these values, changes could be lost, repeated or reordered. */
  private static final Set<String> RESERVED = Set.of(
      CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
      ProducerConfig.TRANSACTIONAL_ID_CONFIG,
      ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
      ProducerConfig.ACKS_CONFIG,
      ProducerConfig.RETRIES_CONFIG,
      ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
      ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
      ConsumerConfig.GROUP_ID_CONFIG,
      ConsumerConfig.ISOLATION_LEVEL_CONFIG,
      ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG,
      ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG);

  /** The native libraries of the other types are not part of the distribution. */
  private static final Set<String> COMPRESSION = Set.of("none", "gzip");

  /** A record may be as large as the topic allows; the broker checks it. */
  private static final int REQUEST_BYTES = 64 << 20;

  public KafkaSettings {
    properties = Map.copyOf(properties);
  }

  /**
   * Checks the user's properties.
   *
   * @throws IllegalArgumentException if one cannot be set
   */
  public static KafkaSettings of(String servers, Properties file) {
    Map<String, Object> properties = new HashMap<>();
    for (String name : file.stringPropertyNames()) {
      if (RESERVED.contains(name)) {
        throw new IllegalArgumentException(
            name + " cannot be set: quorate sets it for exactly-once delivery");
      }
      properties.put(name, file.getProperty(name));
    }
    Object compression = properties.getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
    if (!COMPRESSION.contains(compression)) {
      throw new IllegalArgumentException(
          "compression.type " + compression + " is not available: use gzip or none");
    }
    return new KafkaSettings(servers, properties);
  }

  Map<String, Object> admin() {
    return with(Map.of());
  }

  /** Returns the configuration of a producer that fences earlier ones with the same id. */
  Map<String, Object> producer(String transactionalId) {
    Map<String, Object> all = producer();
    all.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
    return all;
  }

  /** Returns the configuration of a producer without transactions. */
  Map<String, Object> producer() {
    Map<String, Object> all = with(Map.of(
        ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
        true,
        ProducerConfig.ACKS_CONFIG,
        "all",
        ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
        ByteArraySerializer.class,
        ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
        ByteArraySerializer.class));
    all.putIfAbsent(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, REQUEST_BYTES);
    return all;
  }

  /** Returns the configuration of a consumer that belongs to no group. */
  Map<String, Object> consumer(IsolationLevel isolation) {
    return with(Map.of(
        ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
        false,
        ConsumerConfig.ISOLATION_LEVEL_CONFIG,
        isolation.toString(),
        ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
        false,
        ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG,
        ByteArrayDeserializer.class,
        ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG,
        ByteArrayDeserializer.class));
  }

  private Map<String, Object> with(Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(properties);
    all.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, servers);
    all.putAll(own);
    return all;
  }
}
