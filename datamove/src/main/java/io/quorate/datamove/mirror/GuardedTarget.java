package io.quorate.datamove.mirror;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the targets of a mirror have in common: all but their requests. Not thread-safe. */
abstract class GuardedTarget implements MirrorTarget {
  private final TargetCluster cluster;
  private @Nullable Locked locked;
  private @Nullable Destination destination;

  private record Locked(OwnKeys keys, Compare condition) {}

  GuardedTarget(TargetCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void acquire(String name) throws IOException, InterruptedException {
    release();
    OwnKeys keys = new OwnKeys(name);
    locked = new Locked(keys, cluster.lock(keys.lock()));
  }

  @Override
  public void claim(Bytes prefix) throws IOException, InterruptedException {
    Locked held = Objects.requireNonNull(locked, "the target was not acquired");
    Destination claimed =
        new Destination(cluster, held.keys(), KeyRange.prefix(prefix), held.condition());
    destination = claimed;
    claimed.catchUp();
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    return cluster.read(key).map(KeyValue::value);
  }

  @Override
  public boolean hasKeys(Bytes prefix) {
    return cluster.keys(KeyRange.prefix(prefix)).anyMatch(kv -> !kv.key().startsWith(OWN_KEYS));
  }

  @Override
  public void write(Map<Bytes, Optional<Value>> keys) throws IOException, InterruptedException {
    write(keys, Map.of());
  }

  @Override
  public void write(Map<Bytes, Optional<Value>> keys, Map<Bytes, Long> leaseSeconds)
      throws IOException, InterruptedException {
    Objects.requireNonNull(destination, "the target was not claimed").write(keys, leaseSeconds);
  }

  void release() {
    Optional.ofNullable(destination).ifPresent(Destination::close);
    destination = null;
    locked = null;
  }
}
