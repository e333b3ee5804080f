package io.quorate.cli.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A cluster with tenants, and the model of all that was written to it. Not thread-safe. */
final class Site implements AutoCloseable {
  static final List<String> NAMESPACES = List.of("default", "shop", "blog");

  private static final long LEASE_SECONDS = 3_000;

  /** A put, or without a value a deletion. */
  private record Write(String namespace, Bytes key, Optional<KeyValue> value, long revision) {}

  final EmbeddedCluster cluster;

  private final Random random;
  private final Map<String, QuorateClient> clients = new HashMap<>();
  private final List<Write> writes = new ArrayList<>();
  private final Map<String, Set<String>> users = new HashMap<>();

  Site(Random random, HistoryLimits history) {
    this.random = random;
    this.cluster = EmbeddedCluster.builder()
        .stores(1)
        .configurePds(config -> config.withHistory(history))
        .start();
    NAMESPACES.forEach(name -> users.put(name, new TreeSet<>()));
  }

  String pd() {
    return "--pd=" + cluster.pdAddresses();
  }

  QuorateClient in(String namespace) {
    return clients.computeIfAbsent(namespace, cluster.client()::namespace);
  }

  /** Takes over the model of another site as of a revision. */
  void inherit(Site source, long revision) {
    writes.clear();
    source.writes.stream().filter(write -> write.revision() <= revision).forEach(writes::add);
    source.users.forEach((name, own) -> users.put(name, new TreeSet<>(own)));
  }

  /** Changes random keys of all namespaces, and returns the last revision. */
  long write(int count) {
    for (int i = 0; i < count; i++) {
      write(NAMESPACES.get(i % NAMESPACES.size()));
    }
    return writes.get(writes.size() - 1).revision();
  }

  void write(String namespace) {
    Bytes key = Bytes.utf8("key-" + random.nextInt(12));
    KeyValue before = keys(namespace).get(key);
    QuorateClient client = in(namespace);
    if (before != null && random.nextInt(4) == 0) {
      writes.add(
          new Write(namespace, key, Optional.empty(), client.delete(key).join().revision()));
      return;
    }
    long lease =
        random.nextInt(4) == 0 ? client.leases().grant(LEASE_SECONDS).join().id() : 0;
    Bytes value = Bytes.utf8(Long.toString(random.nextLong()).repeat(1 + random.nextInt(50)));
    long revision =
        client.put(key, value, PutOptions.DEFAULT.withLease(lease)).join().revision();
    KeyValue stored = before == null
        ? new KeyValue(key, value, revision, revision, 1, lease)
        : new KeyValue(key, value, before.createRevision(), revision, before.version() + 1, lease);
    writes.add(new Write(namespace, key, Optional.of(stored), revision));
  }

  Set<String> users(String namespace) {
    return users.get(namespace);
  }

  void addUser(String namespace, String name) {
    administer(
        namespace,
        AdministerRequest.newBuilder()
            .setUserAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("secret")));
    users.get(namespace).add(name);
  }

  void deleteUser(String namespace, String name) {
    administer(
        namespace,
        AdministerRequest.newBuilder()
            .setUserDelete(AuthUserDeleteRequest.newBuilder().setName(name)));
    users.get(namespace).remove(name);
  }

  private void administer(String namespace, AdministerRequest.Builder call) {
    in(namespace).placement().auth().administer(call.build()).join();
  }

  private NavigableMap<Bytes, KeyValue> keys(String namespace) {
    NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
    writes.stream()
        .filter(write -> write.namespace().equals(namespace))
        .forEach(write -> keys.compute(write.key(), (key, old) -> write.value().orElse(null)));
    return keys;
  }

  void assertEqualsModel() {
    for (String namespace : NAMESPACES) {
      QuorateClient client = in(namespace);
      List<KeyValue> found = client.range(KeyRange.ALL).join().kvs();
      assertThat(found).as(namespace).containsExactlyElementsOf(keys(namespace).values());
      assertThat(client.placement().auth().export().join().users().keySet())
          .as(namespace)
          .isEqualTo(users.get(namespace));
      found.stream()
          .filter(kv -> kv.lease() != 0)
          .forEach(kv -> assertThat(
                  client.leases().timeToLive(kv.lease(), false).join().ttlSeconds())
              .as("lease of %s in %s", kv.key(), namespace)
              .isBetween(LEASE_SECONDS / 2, LEASE_SECONDS + 10));
    }
  }

  @Override
  public void close() {
    clients.values().forEach(QuorateClient::close);
    cluster.close();
  }
}
