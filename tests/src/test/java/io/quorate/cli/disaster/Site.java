package io.quorate.cli.disaster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.quorate.auth.AuthImage;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.proto.AdministerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster with tenants, and the model of all that was done to it. Not thread-safe. */
final class Site implements AutoCloseable {
  static final String DEFAULT = "default";

  /** The tenant that is never dropped, and gets most writes. */
  static final String BUSY = "shop";

  /** Some look like the files of an archive. */
  private static final List<String> TRANSIENT = List.of("blog", "base", "manifest.json");

  private static final String PASSWORD = "secret";
  private static final long LEASE_SECONDS = 3_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** A put, or without a value a deletion. */
  private record Write(Bytes key, Optional<KeyValue> value, long revision) {}

  /**
   * The model of a namespace.
   *
   * @param users except root. Each has a role of its name, which may read the key of that name
   */
  private record Space(List<Write> writes, SortedSet<String> users, boolean secured) {
    Space(boolean secured) {
      this(new ArrayList<>(), new TreeSet<>(), secured);
    }

    NavigableMap<Bytes, KeyValue> keys() {
      NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
      writes.forEach(
          write -> keys.compute(write.key(), (key, old) -> write.value().orElse(null)));
      return keys;
    }

    /** Returns who may do what, in the form of {@link Site#rights}. */
    List<String> rights() {
      List<String> rights = new ArrayList<>(secured ? List.of("enabled", "root: root") : List.of());
      users.forEach(user -> rights.add(user + ": " + user + " READ " + user));
      return rights;
    }
  }

  final EmbeddedCluster cluster;

  private final Random random;
  private final Map<String, QuorateClient> clients = new HashMap<>();
  private final Map<String, Space> spaces = new TreeMap<>(Map.of(DEFAULT, new Space(false)));
  private Optional<QuorateClient> root = Optional.empty();
  private final QuorateClient anonymous;
  private int names;

  Site(Random random, HistoryLimits history) {
    this.random = random;
    this.cluster = EmbeddedCluster.builder()
        .stores(1)
        .clusterKey(ClusterKey.random())
        .configurePds(config -> config.withHistory(history))
        .start();
    this.anonymous = QuorateClient.open(
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10)));
  }

  /** Returns the options without which no command reaches the cluster. */
  List<String> options() {
    String pd = "--pd=" + cluster.pdAddresses();
    return requiresLogin() ? List.of(pd, "--user=root:" + PASSWORD) : List.of(pd);
  }

  private boolean requiresLogin() {
    if (root.isEmpty() && new AuthTarget(cluster.client()).isEnabled()) {
      closeClients();
      root = Optional.of(logIn("root"));
    }
    return root.isPresent();
  }

  private QuorateClient logIn(String user) {
    return QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(10))
        .withCredentials(Credentials.user(user, PASSWORD)));
  }

  QuorateClient operator() {
    return requiresLogin() ? root.orElseThrow() : anonymous;
  }

  QuorateClient in(String namespace) {
    QuorateClient operator = operator();
    return clients.computeIfAbsent(namespace, operator::namespace);
  }

  Set<String> namespaces() {
    return spaces.keySet();
  }

  /** Takes over the model of another site, with the keys of each namespace as of a revision. */
  void inherit(Site source, ToLongFunction<String> revision) {
    spaces.clear();
    names = source.names;
    source.spaces.forEach((name, space) -> spaces.put(
        name,
        new Space(
            space.writes().stream()
                .filter(write -> write.revision() <= revision.applyAsLong(name))
                .collect(Collectors.toCollection(ArrayList::new)),
            new TreeSet<>(space.users()),
            space.secured())));
  }

  /** Same, but keeps the model of one namespace. */
  void inheritExcept(String namespace, Site source, ToLongFunction<String> revision) {
    Space own = spaces.get(namespace);
    inherit(source, revision);
    spaces.put(namespace, own);
  }

  /** Enables authentication in a namespace without keys and users. */
  void secure(String namespace) {
    administer(
        namespace,
        "user_add {name: 'root' password: '" + PASSWORD + "'}",
        "grant_role {user: 'root' role: 'root'}",
        "enable {}");
    spaces.put(namespace, new Space(true));
  }

  void create(String namespace) {
    operator().namespaces().create(namespace).join();
    spaces.put(namespace, new Space(false));
    if (spaces.get(DEFAULT).secured()) {
      secure(namespace);
    }
  }

  /** Creates or drops a tenant, and adds or deletes a user. A tenant may stay without keys. */
  void changeTenantsAndUsers() {
    String tenant = pick(TRANSIENT);
    if (spaces.remove(tenant) != null) {
      Optional.ofNullable(clients.remove(tenant)).ifPresent(QuorateClient::close);
      operator().namespaces().drop(tenant).join();
    } else {
      create(tenant);
      if (random.nextBoolean()) {
        write(tenant);
      }
    }
    String namespace = pick(spaces.keySet());
    if (spaces.get(namespace).users().isEmpty() || random.nextBoolean()) {
      addUser(namespace);
    } else {
      deleteUser(namespace);
    }
  }

  private String pick(Collection<String> from) {
    return List.copyOf(from).get(random.nextInt(from.size()));
  }

  /** Changes random keys, nearly all of them in the busy tenant. */
  void write(int count) {
    for (int i = 0; i < count; i++) {
      write(random.nextInt(10) == 0 ? pick(spaces.keySet()) : BUSY);
    }
  }

  void write(String namespace) {
    Space space = spaces.get(namespace);
    Bytes key = Bytes.utf8("key-" + random.nextInt(12));
    KeyValue before = space.keys().get(key);
    QuorateClient client = in(namespace);
    if (before != null && random.nextInt(4) == 0) {
      space
          .writes()
          .add(new Write(key, Optional.empty(), client.delete(key).join().revision()));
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
    space.writes().add(new Write(key, Optional.of(stored), revision));
  }

  void addUser(String namespace) {
    String name = "user" + names++;
    administer(
        namespace,
        "role_add {name: 'X'}".replace("X", name),
        "grant_permission {name: 'X' perm {key: 'X'}}".replace("X", name),
        "user_add {name: 'X' password: '%s'}".replace("X", name).replace("%s", PASSWORD),
        "grant_role {user: 'X' role: 'X'}".replace("X", name));
    spaces.get(namespace).users().add(name);
  }

  /** Deletes a user, if the namespace has one. */
  void deleteUser(String namespace) {
    SortedSet<String> users = spaces.get(namespace).users();
    if (!users.isEmpty()) {
      administer(namespace, "user_delete {name: '" + users.first() + "'}");
      users.remove(users.first());
    }
  }

  private void administer(String namespace, String... calls) {
    for (String call : calls) {
      try {
        in(namespace)
            .placement()
            .auth()
            .administer(TextFormat.parse(call, AdministerRequest.class))
            .join();
      } catch (TextFormat.ParseException e) {
        throw new IllegalArgumentException(call, e);
      }
    }
  }

  private static List<String> rights(AuthImage auth) {
    List<String> rights = new ArrayList<>(auth.enabled() ? List.of("enabled") : List.of());
    auth.users()
        .forEach((name, user) -> rights.add(name + ": "
            + user.roles().stream()
                .map(role -> role
                    + Stream.ofNullable(auth.roles().get(role))
                        .flatMap(known -> known.permissions().stream())
                        .map(permission -> " " + permission.getPermType() + " "
                            + permission.getKey().toStringUtf8())
                        .collect(Collectors.joining()))
                .collect(Collectors.joining(", "))));
    return rights;
  }

  /** Asserts that a copy has all that was done so far. */
  void assertIsIn(CopyContents copy) {
    assertThat(copy.leftOut()).isEmpty();
    assertThat(copy.namespaces())
        .map(NamespaceCopies.Listed::name)
        .containsExactlyInAnyOrderElementsOf(spaces.keySet());
    spaces.forEach((name, space) -> {
      try (BackupSource source = copy.open(name, 0)) {
        List<KeyValue> keys = new ArrayList<>();
        source.manifest().files().forEach(file -> source.read(file, keys::addAll));
        assertThat(keys)
            .as(name)
            .containsExactlyInAnyOrderElementsOf(space.keys().values());
        assertThat(rights(source.auth().orElseThrow())).as(name).isEqualTo(space.rights());
      }
    });
  }

  void assertEqualsModel() {
    assertThat(operator().namespaces().list().join())
        .map(status -> status.getInfo().getName())
        .containsExactlyInAnyOrderElementsOf(spaces.keySet());
    spaces.forEach((name, space) -> {
      QuorateClient client = in(name);
      List<KeyValue> found = client.range(KeyRange.ALL).join().kvs();
      assertThat(found).as(name).containsExactlyElementsOf(space.keys().values());
      assertThat(rights(client.placement().auth().export().join()))
          .as(name)
          .isEqualTo(space.rights());
      found.stream()
          .filter(kv -> kv.lease() != 0)
          .forEach(kv -> assertThat(
                  client.leases().timeToLive(kv.lease(), false).join().ttlSeconds())
              .as("lease of %s in %s", kv.key(), name)
              .isBetween(LEASE_SECONDS / 2, LEASE_SECONDS + 10));
      if (space.secured() && !space.users().isEmpty()) {
        assertReadsOnlyItsKey(name, space.users().last());
      }
    });
  }

  private void assertReadsOnlyItsKey(String namespace, String user) {
    try (QuorateClient own = logIn(namespace.equals(DEFAULT) ? user : namespace + "/" + user)) {
      assertThat(own.get(Bytes.utf8(user)).join()).isEmpty();
      assertThatThrownBy(() -> own.get(Bytes.utf8("key-1")).join())
          .hasMessageContaining("permission denied");
    }
  }

  private void closeClients() {
    clients.values().forEach(QuorateClient::close);
    clients.clear();
  }

  @Override
  public void close() {
    closeClients();
    root.ifPresent(QuorateClient::close);
    anonymous.close();
    cluster.close();
  }
}
