package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A tenant that only uses the SDK, with a model of its keys, users, roles, quota and rate. Each of
 * its values contains {@link #SECRET}. Not thread-safe. Blocks.
 */
final class FairTenant {
  static final String SECRET = "confidential";

  private static final List<String> NAMES = List.of("a", "b");
  private static final List<String> PREFIXES = List.of("app/", "config/");
  private static final List<String> TYPES = List.of("READ", "WRITE", "READWRITE");
  private static final int QUOTA_BYTES = 200_000;
  private static final int RATE = 20;

  final String name;
  private final TenantCluster cluster;
  private final Random random;
  private final QuorateClient root;
  private final Map<String, QuorateClient> users = new TreeMap<>();

  private final NavigableMap<Bytes, Bytes> keys = new TreeMap<>();
  /** The roles of each user. */
  private final Map<String, Set<String>> roles = new TreeMap<>();
  /** The type of each role's permission for each prefix. */
  private final Map<String, Map<String, String>> permissions = new TreeMap<>();

  /** Enables authentication in an empty namespace, in the steps that etcd needs. */
  FairTenant(TenantCluster cluster, String name, Random random) {
    this.cluster = cluster;
    this.name = name;
    this.random = random;
    List<String> additions = new ArrayList<>(List.of(TenantCluster.addUser("root")));
    for (String each : NAMES) {
      additions.addAll(
          List.of(TenantCluster.addUser(each), "role_add {name: '%s'}".formatted(each)));
      roles.put(each, new TreeSet<>(Set.of(each)));
      permissions.put(each, new TreeMap<>());
      users.put(each, cluster.clientOf(name + "/" + each));
    }
    try (QuorateClient own = cluster.operator.namespace(name)) {
      TenantCluster.administerAtOnce(own, additions.toArray(String[]::new));
      TenantCluster.administerAtOnce(
          own,
          Stream.concat(Stream.of("root"), NAMES.stream())
              .map(each -> "grant_role {user: '%s' role: '%s'}".formatted(each, each))
              .toArray(String[]::new));
      TenantCluster.administer(own, "enable {}");
    }
    this.root = cluster.clientOf(name + "/root");
    put(root, key(PREFIXES.get(0)));
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private Bytes key(String prefix) {
    return Bytes.utf8(prefix + random.nextInt(3));
  }

  private void put(QuorateClient client, Bytes key) {
    Bytes value = Bytes.utf8(SECRET + " " + random.nextInt());
    client.blocking().put(key, value);
    keys.put(key, value);
  }

  /** Logs in, changes a permission, and has each user try its keys. */
  void work() {
    var _ = cluster.login(name + "/root", TenantCluster.TIMEOUT);
    changeRules();
    for (String user : NAMES) {
      PREFIXES.forEach(prefix -> access(user, prefix));
    }
    put(root, key(oneOf(PREFIXES)));
    assertEqualsModel(root);
  }

  private void changeRules() {
    String role = oneOf(NAMES);
    String user = oneOf(NAMES);
    String prefix = oneOf(PREFIXES);
    String range = "key: '%s' range_end: '%s'".formatted(prefix, prefix.replace('/', '0'));
    Map<String, String> granted = Objects.requireNonNull(permissions.get(role));
    Set<String> held = Objects.requireNonNull(roles.get(user));
    if (random.nextInt(4) == 0) {
      boolean added = held.add(role) || !held.remove(role);
      TenantCluster.administer(
          root,
          (added ? "grant_role {user: '%s' role: '%s'}" : "revoke_role {name: '%s' role: '%s'}")
              .formatted(user, role));
    } else if (random.nextBoolean() && granted.remove(prefix) != null) {
      TenantCluster.administer(root, "revoke_permission {role: '%s' %s}".formatted(role, range));
    } else {
      String type = oneOf(TYPES);
      granted.put(prefix, type);
      TenantCluster.administer(
          root,
          "grant_permission {name: '%s' perm {permType: %s %s}}".formatted(role, type, range));
    }
  }

  private boolean may(String user, String prefix, String access) {
    return Objects.requireNonNull(roles.get(user)).stream()
        .anyMatch(role -> Objects.requireNonNull(permissions.get(role))
            .getOrDefault(prefix, "")
            .contains(access));
  }

  private void access(String user, String prefix) {
    QuorateClient client = Objects.requireNonNull(users.get(user));
    Bytes key = key(prefix);
    if (may(user, prefix, "WRITE")) {
      put(client, key);
    } else {
      assertThatThrownBy(() -> put(client, key)).hasMessageContaining("no write permission");
    }
    if (may(user, prefix, "READ")) {
      assertThat(client.blocking().get(key).map(KeyValue::value))
          .isEqualTo(Optional.ofNullable(keys.get(key)));
    } else {
      assertThatThrownBy(() -> client.blocking().get(key))
          .hasMessageContaining("no read permission");
    }
  }

  /** Writes are refused from the quota on, and accepted again below it. */
  void fillQuota() {
    set(NamespaceSettings.newBuilder().setQuotaBytes(QUOTA_BYTES));
    Bytes large = Bytes.utf8("large");
    root.blocking().put(large, Bytes.wrap(new byte[QUOTA_BYTES]));
    Run.eventually("the quota of " + name + " refuses writes").until(() -> !tryPut());
    root.blocking().delete(large);
    Run.eventually(name + " accepts writes again").until(this::tryPut);
    assertEqualsModel(root);
  }

  private boolean tryPut() {
    try {
      put(root, key(PREFIXES.get(0)));
      return true;
    } catch (RefusedException refused) {
      assertThat(refused.code()).isEqualTo(RefusalCode.NO_SPACE);
      return false;
    }
  }

  /** Requests above the rate wait, and none is lost. */
  void exceedRate() {
    set(NamespaceSettings.newBuilder().setRate(RATE));
    // A write brings the store the new setting.
    put(root, key(PREFIXES.get(0)));
    long start = System.nanoTime();
    for (int i = 0; i < 2 * RATE; i++) {
      put(root, key(oneOf(PREFIXES)));
    }
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .as("time of the requests of two seconds, after a burst of one")
        .isGreaterThan(Duration.ofMillis(900));
    set(NamespaceSettings.newBuilder().setRate(0));
    assertEqualsModel(root);
  }

  private void set(NamespaceSettings.Builder settings) {
    cluster.operator.namespaces().set(name, settings.build()).join();
  }

  /** Compares this namespace, or a copy of it, with the model. */
  void assertEqualsModel(QuorateClient client) {
    assertThat(client.blocking().range(KeyRange.ALL).kvs().stream()
            .collect(Collectors.toMap(KeyValue::key, KeyValue::value)))
        .as("keys of %s", name)
        .isEqualTo(keys);
    assertThat(client.blocking().leases().list()).as("leases of %s", name).isEmpty();
    AuthImage auth = client.placement().auth().export().join();
    assertThat(auth.enabled()).isTrue();
    assertThat(auth.users()).containsOnlyKeys("root", "a", "b");
    assertThat(auth.roles()).containsOnlyKeys(NAMES);
    roles.forEach((user, held) ->
        assertThat(Objects.requireNonNull(auth.users().get(user)).roles()).isEqualTo(held));
    permissions.forEach((role, granted) -> assertThat(
            Objects.requireNonNull(auth.roles().get(role)).permissions().stream()
                .collect(Collectors.toMap(
                    one -> one.getKey().toStringUtf8(), one -> one.getPermType().name())))
        .isEqualTo(granted));
  }
}
