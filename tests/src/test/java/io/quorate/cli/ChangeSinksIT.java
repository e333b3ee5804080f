package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.testing.StartsProcesses;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code changes} with a cluster of two regions, files and a real Kafka broker. */
@StartsProcesses
class ChangeSinksIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static EmbeddedCluster cluster;
  private static QuorateClient client;
  private static KafkaBroker kafka;

  private final Random random = new Random(7);
  private final ExecutorService processes = Executors.newCachedThreadPool();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    CompletableFuture<EmbeddedCluster> starting = CompletableFuture.supplyAsync(
        () -> EmbeddedCluster.builder().stores(1).splitKeys("m").start(),
        Thread.ofPlatform().daemon()::start);
    kafka = KafkaBroker.start(directory);
    cluster = starting.join();
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    kafka.close();
  }

  /** A running command; an interrupt stands for its end. */
  private record Command(Future<Integer> exitCode, StringWriter out, StringWriter err) {
    int awaitEnd() throws Exception {
      return exitCode.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private Command changes(String... options) {
    return changes(cluster, options);
  }

  private Command changes(EmbeddedCluster source, String... options) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] all = Stream.concat(
            Stream.of("changes", "--pd", source.pdAddresses()), Stream.of(options))
        .toArray(String[]::new);
    return new Command(
        processes.submit(
            () -> Quorate.execute(new PrintWriter(out, true), new PrintWriter(err, true), all)),
        out,
        err);
  }

  /** Changes random keys of both regions, also in one transaction. */
  private void write(int count) {
    for (int i = 0; i < count; i++) {
      Bytes left = Bytes.utf8("a" + random.nextInt(20));
      Bytes right = Bytes.utf8("z" + random.nextInt(20));
      Bytes value = Bytes.utf8("v" + random.nextInt(1_000));
      switch (random.nextInt(4)) {
        case 0 -> client.delete(random.nextBoolean() ? left : right).join();
        case 1 ->
          client
              .transact(txn -> {
                txn.put(left, value);
                txn.put(right, value);
                return txn.get(left);
              })
              .join();
        default -> client.put(random.nextBoolean() ? left : right, value).join();
      }
    }
  }

  @Test
  void aTopicHasEveryChangeOnceAlsoAfterATakeover() throws Exception {
    write(50);
    String[] options = {
      "--to-kafka", kafka.address(), "--topic", "orders", "--parallel", "2", "--retry-for", "30s"
    };
    Command first = changes(options);
    write(50);
    mark(client, "1");
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer = consume("orders")) {
      readUntil(consumer, records, "1", first);
      Command second = changes(options);
      write(50);
      assertThat(first.awaitEnd()).as(first.err.toString()).isEqualTo(4);
      assertThat(first.err.toString()).contains("another process with the same --name");
      mark(client, "2");
      readUntil(consumer, records, "2", second);
      second.exitCode.cancel(true);
      write(50);
      Command third = changes(options);
      mark(client, "3");
      readUntil(consumer, records, "3", third);
      Map<Bytes, KeyValue> expected = new TreeMap<>();
      client
          .range(KeyRange.ALL)
          .join()
          .kvs()
          .forEach(kv -> expected.put(
              kv.key(), new KeyValue(kv.key(), kv.value(), 0, kv.modRevision(), kv.version(), 0)));
      // The marks are in at most two of the three partitions.
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!apply(records).equals(expected) && System.nanoTime() - deadline < 0) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
      third.exitCode.cancel(true);
      assertThat(apply(records)).isEqualTo(expected);
    }
  }

  @Test
  void eachNamespaceHasItsOwnTopic() {
    try (EmbeddedCluster shared = EmbeddedCluster.builder().stores(1).start()) {
      shared.client().namespaces().create("shop").join();
      try (QuorateClient shop = shared.client().namespace("shop")) {
        Map<String, QuorateClient> topics =
            Map.of("all.default-0", shared.client(), "all.shop-1", shop);
        topics.forEach((topic, writer) -> mark(writer, topic));
        Command feeds =
            changes(shared, "--all-namespaces", "--to-kafka", kafka.address(), "--topic", "all");
        for (String topic : topics.keySet()) {
          List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
          try (KafkaConsumer<byte[], byte[]> consumer = consume(topic)) {
            readUntil(consumer, records, topic, feeds);
          }
          assertThat(records)
              .extracting(record -> text(record.key()) + "=" + text(record.value()))
              .containsExactlyInAnyOrder("a-end=" + topic, "z-end=" + topic);
        }
        feeds.exitCode.cancel(true);
      }
    }
  }

  private static KafkaConsumer<byte[], byte[]> consume(String topic) {
    KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
        Map.<String, Object>of(
            "bootstrap.servers", kafka.address(), "isolation.level", "read_committed"),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
    List<TopicPartition> partitions =
        IntStream.range(0, 3).mapToObj(i -> new TopicPartition(topic, i)).toList();
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    return consumer;
  }

  /** Writes the last change of a round to each region. */
  private static void mark(QuorateClient writer, String round) {
    writer.put(Bytes.utf8("a-end"), Bytes.utf8(round)).join();
    writer.put(Bytes.utf8("z-end"), Bytes.utf8(round)).join();
  }

  private static void readUntil(
      KafkaConsumer<byte[], byte[]> consumer,
      List<ConsumerRecord<byte[], byte[]>> records,
      String round,
      Command writer) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    int marks = 0;
    while (marks < 2) {
      assertThat(System.nanoTime()).as("%d records", records.size()).isLessThan(deadline);
      assertThat(writer.exitCode.isDone()).as("%s", writer.err).isFalse();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
        records.add(record);
        if (text(record.key()).endsWith("-end") && text(record.value()).equals(round)) {
          marks++;
        }
      }
    }
  }

  /** Applies the records, and checks that each change follows the one before it. */
  private static Map<Bytes, KeyValue> apply(List<ConsumerRecord<byte[], byte[]>> records) {
    Map<Bytes, KeyValue> state = new TreeMap<>();
    Map<Bytes, Long> revisions = new TreeMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      Bytes key = Bytes.wrap(record.key());
      long revision = Long.parseLong(header(record, "revision"));
      assertThat(revision).isGreaterThan(revisions.getOrDefault(key, 0L));
      revisions.put(key, revision);
      if (record.value() == null) {
        assertThat(header(record, "type")).isEqualTo("delete");
        assertThat(state.remove(key)).as("%s was deleted once", key).isNotNull();
        continue;
      }
      long version = Long.parseLong(header(record, "version"));
      if (header(record, "type").equals("put")) {
        KeyValue before = state.get(key);
        assertThat(version).as("%s", key).isEqualTo(before == null ? 1 : before.version() + 1);
      }
      state.put(key, new KeyValue(key, Bytes.wrap(record.value()), 0, revision, version, 0));
    }
    return state;
  }

  private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
    return text(record.headers().lastHeader(name).value());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void filesHaveTheLinesOfStandardOutput(@TempDir Path directory) throws Exception {
    write(20);
    Command printed = changes("--json", "--copy-only", "--name", "printed");
    Path files = directory.resolve("files");
    Command written = changes("--to-files", files.toString(), "--copy-only");
    assertThat(printed.awaitEnd()).as(printed.err.toString()).isZero();
    assertThat(written.awaitEnd()).as(written.err.toString()).isZero();
    List<String> lines = Files.readAllLines(files.resolve("changes-1-00000001.jsonl"));
    assertThat(lines)
        .hasSizeGreaterThan(10)
        .filteredOn(ChangeSinksIT::isCopy)
        .containsExactlyElementsOf(
            printed.out.toString().lines().filter(ChangeSinksIT::isCopy).toList());
    assertThat(lines.get(lines.size() - 1)).startsWith("{\"type\":\"checkpoint\"");
  }

  private static boolean isCopy(String line) {
    return line.startsWith("{\"type\":\"copy\"");
  }

  @Test
  void aNewTopicHoldsTheLargestValueAndAKilledTransactionDoesNotDelayTheRestart() throws Exception {
    Bytes key = Bytes.utf8("large");
    client.put(key, Bytes.wrap(new byte[Protocol.MAX_REQUEST_BYTES - 11])).join();
    String[] options = {"large", "--to-kafka", kafka.address(), "--topic", "large", "--copy-only"};
    try {
      Command first = changes(options);
      assertThat(first.awaitEnd()).as(first.err.toString()).isZero();
    } finally {
      client.delete(key).join();
    }
    // What a killed process leaves. Kafka would abort it after ten minutes.
    KafkaProducer<byte[], byte[]> killed = new KafkaProducer<>(
        Map.<String, Object>of(
            "bootstrap.servers",
            kafka.address(),
            "transactional.id",
            "quorate-changes-large/large/1",
            "transaction.timeout.ms",
            600_000),
        new ByteArraySerializer(),
        new ByteArraySerializer());
    killed.initTransactions();
    killed.beginTransaction();
    killed
        .send(new ProducerRecord<>(
            "large-checkpoints",
            0,
            Bytes.utf8("checkpoint/large/1").toByteArray(),
            Bytes.utf8("uncommitted").toByteArray()))
        .get();
    killed.close(Duration.ZERO);

    Command second = changes(
        Stream.concat(Stream.of(options), Stream.of("--retry-for", "30s")).toArray(String[]::new));
    assertThat(second.awaitEnd()).as(second.err.toString()).isZero();
  }

  @Test
  void aTopicHasEachDeletionOfALargeRevisionOnceAfterAStopInsideIt() throws Exception {
    int keys = Integer.getInteger("quorate.test.deletions", 12_000);
    String prefix = "many/" + "k".repeat(5_000_000 / keys);
    Map<Bytes, Bytes> values = new HashMap<>();
    IntStream.range(0, keys).forEach(i -> values.put(Bytes.utf8(prefix + i), Bytes.EMPTY));
    long before = client
        .putAll(values, PutOptions.DEFAULT.withTimeout(Duration.ofMinutes(5)))
        .join();
    client
        .deleteRange(KeyRange.prefix(Bytes.utf8(prefix)), DeleteOptions.DEFAULT)
        .join();
    client.put(Bytes.utf8("many/end"), Bytes.EMPTY).join();
    client.delete(Bytes.utf8("many/end")).join();
    String[] options = {
      "many/",
      "--prefix",
      "--to-kafka",
      kafka.address(),
      "--topic",
      "many",
      "--from",
      Long.toString(before),
      "--retry-for",
      "30s"
    };
    List<String> deleted = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
        Map.<String, Object>of(
            "bootstrap.servers",
            kafka.address(),
            "isolation.level",
            "read_committed",
            "allow.auto.create.topics",
            false),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer())) {
      List<TopicPartition> partitions =
          IntStream.range(0, 3).mapToObj(i -> new TopicPartition("many", i)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      for (int wanted : List.of(1, keys + 1)) {
        Command feed = changes(options);
        Awaitility.await()
            .pollInSameThread()
            .pollInterval(Duration.ofMillis(1))
            .atMost(TIMEOUT)
            .until(() -> {
              assertThat(feed.exitCode.isDone()).as(feed.err.toString()).isFalse();
              consumer.poll(Duration.ofMillis(50)).forEach(record -> {
                if (record.value() == null) {
                  deleted.add(text(record.key()));
                }
              });
              return deleted.size() >= wanted;
            });
        feed.exitCode.cancel(true);
      }
    }
    assertThat(new HashSet<>(deleted)).hasSize(keys + 1).hasSameSizeAs(deleted);
  }
}
