package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A Kafka topic. The checkpoints are in a second topic, which is named after it. */
public final class KafkaTarget implements ChangeTarget {
  private static final int TIMEOUT_MILLIS = 15_000;

  /**
   * Holds the largest key with its value, and a checkpoint that contains the largest key as text.
   */
  private static final int MESSAGE_BYTES = 2 * RequestLimits.HIGHEST.bytes();

  /** Small, because only full segments are compacted, and every start reads the topic. */
  private static final int SEGMENT_BYTES = 16 << 20;

  /** Each transaction leaves a marker, which is kept for so long after compaction. */
  private static final Duration MARKER_RETENTION = Duration.ofMinutes(10);

  private final Admin admin;
  private final KafkaSettings settings;
  private final String topic;
  private final String name;
  private final KafkaCheckpoints checkpoints;
  private final KafkaOwner owner;
  private final String cluster;

  private KafkaTarget(Admin admin, KafkaSettings settings, String topic, String name)
      throws IOException, InterruptedException {
    this.cluster = clusterId(admin);
    this.admin = admin;
    this.settings = settings;
    this.topic = topic;
    this.name = name;
    this.checkpoints = new KafkaCheckpoints(settings, topic);
    this.owner = new KafkaOwner(settings, checkpoints, topic, name);
  }

  /**
   * Connects to Kafka, and creates the two topics if they do not exist.
   *
   * @param name distinguishes the feeds into a topic
   * @throws ChangeSinkException if Kafka does not respond or rejects the request
   */
  public static KafkaTarget open(KafkaSettings settings, String topic, String name)
      throws InterruptedException {
    try {
      Admin admin = Admin.create(settings.admin());
      try {
        KafkaTarget target = new KafkaTarget(admin, settings, topic, name);
        target.ensureTopics();
        return target;
      } catch (RuntimeException | IOException | InterruptedException e) {
        admin.close();
        throw e;
      }
    } catch (KafkaException e) {
      throw unusable(settings, KafkaFailures.retriable(e));
    } catch (IOException e) {
      throw unusable(settings, e);
    }
  }

  private static String clusterId(Admin admin) throws IOException, InterruptedException {
    try {
      return String.valueOf(admin
          .describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MILLIS))
          .clusterId()
          .get());
    } catch (ExecutionException e) {
      throw KafkaFailures.retriable(e);
    }
  }

  private static ChangeSinkException unusable(KafkaSettings settings, IOException cause) {
    return new ChangeSinkException(
        "cannot use Kafka at " + settings.servers() + ", check that it is running: "
            + cause.getMessage(),
        cause);
  }

  private void ensureTopics() throws IOException, InterruptedException {
    ensure(new NewTopic(topic, Optional.empty(), Optional.empty())
        .configs(Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_COMPACT,
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
            Integer.toString(MESSAGE_BYTES))));
    ensure(new NewTopic(KafkaCheckpoints.topic(topic), Optional.of(1), Optional.empty())
        .configs(Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_COMPACT,
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
            Integer.toString(MESSAGE_BYTES),
            TopicConfig.COMPRESSION_TYPE_CONFIG,
            "producer",
            TopicConfig.SEGMENT_BYTES_CONFIG,
            Integer.toString(SEGMENT_BYTES),
            TopicConfig.DELETE_RETENTION_MS_CONFIG,
            Long.toString(MARKER_RETENTION.toMillis()))));
  }

  private void ensure(NewTopic wanted) throws IOException, InterruptedException {
    try {
      admin
          .describeTopics(
              List.of(wanted.name()), new DescribeTopicsOptions().timeoutMs(TIMEOUT_MILLIS))
          .allTopicNames()
          .get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw KafkaFailures.retriable(e);
      }
      create(wanted);
    }
  }

  private void create(NewTopic wanted) throws IOException, InterruptedException {
    try {
      admin
          .createTopics(List.of(wanted), new CreateTopicsOptions().timeoutMs(TIMEOUT_MILLIS))
          .all()
          .get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw KafkaFailures.retriable(e);
      }
    }
  }

  @Override
  public FeedPlan plan(FeedPlan fresh) throws IOException, InterruptedException {
    String key = "plan/" + name;
    Optional<String> stored = checkpoints.first(key);
    // A feed of other keys is refused before it can disturb the running one.
    Optional<FeedPlan> plan = stored.map(text -> checked(text, fresh));
    owner.claim();
    return plan.isPresent() ? plan.get() : storeFirst(key, fresh);
  }

  private FeedPlan checked(String stored, FeedPlan fresh) {
    String place = "topic " + topic;
    FeedPlan plan = FeedPlan.parse(stored, place);
    plan.requireSameSource(fresh, place, "choose another topic or --name");
    return plan;
  }

  /** Stores the plan, unless another process has just done so. */
  private FeedPlan storeFirst(String key, FeedPlan fresh) throws IOException, InterruptedException {
    try (Producer<byte[], byte[]> producer = producer(0)) {
      producer.initTransactions();
      Optional<String> stored = checkpoints.first(key);
      if (stored.isPresent()) {
        return checked(stored.get(), fresh);
      }
      producer.beginTransaction();
      // The commit fails if the record was not sent.
      var _ = producer.send(KafkaCheckpoints.record(topic, key, fresh.encode()));
      producer.commitTransaction();
      return fresh;
    } catch (KafkaException e) {
      throw KafkaFailures.retriable(e);
    }
  }

  private Producer<byte[], byte[]> producer(int part) throws IOException, InterruptedException {
    owner.check();
    return new KafkaProducer<>(
        settings.producer("quorate-changes-" + topic + "/" + name + "/" + part));
  }

  @Override
  public String id() {
    return cluster + "/" + topic;
  }

  @Override
  public ChangeSink sink(int part) {
    return new KafkaSink(
        () -> producer(part), checkpoints, topic, "checkpoint/" + name + "/" + part);
  }

  @Override
  public void close() {
    admin.close();
  }
}
