package io.quorate.region.serve;

import io.quorate.auth.AuthImage;
import io.quorate.auth.Principal;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.client.placement.AuthView;
import io.quorate.client.placement.OracleState;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.etcd.auth.Permission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A user whose permission for the simulated keys is revoked and granted again. The stores learn of
 * that through their real {@link AuthView}.
 */
final class SimUser implements AuthView.Source {
  static final Principal PRINCIPAL = Principal.user("web", 1);

  private static final long MAX_DELAY_NANOS = 2_000_000;

  private final SimRegions cluster;
  private final SimOracle oracle;
  private final Map<Integer, AuthView> views = new HashMap<>();

  /** Whether the user may write, from each revision on. */
  private final NavigableMap<Long, Boolean> permitted = new TreeMap<>();

  SimUser(SimRegions cluster) {
    this.cluster = cluster;
    this.oracle = cluster.oracle;
    permit(true);
  }

  /** Changes the rules in PD. */
  void permit(boolean writes) {
    oracle.authRevision++;
    permitted.put(oracle.revision() + 1, writes);
  }

  /** Returns whether the user had the permission when PD assigned the revision. */
  boolean wasPermitted(long revision) {
    return permitted.floorEntry(revision).getValue();
  }

  AuthView viewOf(int store) {
    return views.computeIfAbsent(store, first -> new AuthView(this, cluster.scheduler::nanos));
  }

  @Override
  public OracleState newestKnown() {
    return new OracleState(
        oracle.revision(),
        0,
        oracle.authRevision,
        Protocol.FEATURE_LEVEL_MAX,
        oracle.state().term());
  }

  @Override
  public CompletableFuture<OracleState> current() {
    return fromPlacement(this::newestKnown);
  }

  @Override
  public CompletableFuture<OracleState> currentWithNextMessage() {
    return current();
  }

  @Override
  public CompletableFuture<AuthImage> rules() {
    return fromPlacement(this::image);
  }

  private AuthImage image() {
    KeyRange keys = cluster.first.range();
    Permission all = Permission.newBuilder()
        .setPermType(Permission.Type.READWRITE)
        .setKey(keys.start().toByteString())
        .setRangeEnd(keys.end().toByteString())
        .build();
    Role role = new Role("app", permitted.lastEntry().getValue() ? List.of(all) : List.of());
    User user = new User(PRINCIPAL.name(), "", true, new TreeSet<>(List.of(role.name())), 1);
    return new AuthImage(
        oracle.authRevision,
        true,
        new TreeMap<>(Map.of(user.name(), user)),
        new TreeMap<>(Map.of(role.name(), role)),
        0);
  }

  private <T> CompletableFuture<T> fromPlacement(Supplier<T> read) {
    CompletableFuture<T> response = new CompletableFuture<>();
    later(() -> {
      T value = read.get();
      later(() -> response.complete(value));
    });
    return response;
  }

  private void later(Runnable message) {
    cluster.scheduler.after(cluster.scheduler.pick(0, MAX_DELAY_NANOS), message);
  }
}
