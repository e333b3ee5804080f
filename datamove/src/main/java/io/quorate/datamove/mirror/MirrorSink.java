package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.BufferedChangeSink;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.changes.Outage;
import io.quorate.client.watch.WatchEvent;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.backup.LeaseGrants;
import io.quorate.datamove.etcd.EtcdUnavailableException;
import io.quorate.datamove.sink.FeedPlan;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the batches of a feed to a {@link MirrorTarget}: the last change of each key, and then
 * the checkpoint. A batch is safe to repeat. Not thread-safe. Blocks.
 */
final class MirrorSink implements BufferedChangeSink {
  private final MirrorTarget target;
  private final MirrorLoop.Settings settings;
  private final FeedPlan source;
  private final OwnKeys keys;
  private final QuorateClient client;
  private volatile boolean locked;
  private Optional<Checkpoint> stored = Optional.empty();

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Creates a sink.
   *
   * @param target remains open
   * @param cluster id of the source
   */
  MirrorSink(
      QuorateClient client, MirrorTarget target, MirrorLoop.Settings settings, long cluster) {
    this.target = target;
    this.settings = settings;
    this.source = FeedPlan.of(cluster, KeyRange.prefix(settings.prefix()));
    this.client = client;
    this.keys = new OwnKeys(settings.name());
  }

  /** Returns whether a mirror with this name has written to the target before. */
  boolean hasStarted() {
    return target.get(keys.checkpoint()).isPresent();
  }

  /**
   * Throws if the target was promoted, or if its checkpoint belongs to another cluster or other
   * keys. Older versions did not record that.
   */
  void requireSameSource() {
    Optional<Bytes> checkpoint = target.get(keys.checkpoint());
    if (checkpoint.isEmpty()) {
      return;
    }
    keys.requireNotPromoted(checkpoint.get());
    String place = "mirror " + settings.name() + " in the target";
    String remedy = "delete its copy and the keys with the prefix " + keys.prefix()
        + " there, or choose another --name and --into-prefix";
    target
        .get(keys.source())
        .ifPresent(
            text -> FeedPlan.parse(text.toUtf8(), place).requireSameSource(source, place, remedy));
    Bytes into = target.get(keys.into()).orElse(settings.into());
    if (!into.equals(settings.into())) {
      throw new ChangeSinkException(
          place + " writes to the prefix " + into + ", not " + settings.into() + ": " + remedy);
    }
  }

  @Override
  public Optional<Checkpoint> resume() throws IOException, InterruptedException {
    retriable(() -> {
      locked = false;
      target.acquire(settings.name());
      locked = true;
      requireSameSource();
      target.claim(settings.into());
      stored = target
          .get(keys.checkpoint())
          .map(value -> Checkpoint.parse(value.toUtf8()))
          .or(() -> settings.equalAt().map(Checkpoint::after));
      if (stored.isEmpty() && target.hasKeys(settings.into())) {
        throw new BackupException("the target already has keys with the prefix " + settings.into()
            + ": delete them first, or choose another --into-prefix");
      }
      target.write(Map.of(
          keys.source(),
          MirrorTarget.Value.of(Bytes.utf8(source.encode())),
          keys.into(),
          MirrorTarget.Value.of(settings.into())));
    });
    return stored;
  }

  /** Returns whether this process owns the mirror's lock, as far as it knows. Thread-safe. */
  boolean isLocked() {
    return locked;
  }

  @Override
  public void store(ChangeBatch batch) throws IOException, InterruptedException {
    Map<Bytes, Optional<KeyValue>> last = new LinkedHashMap<>();
    batch.copied().forEach(kv -> last.put(kv.key(), Optional.of(kv)));
    batch
        .changes()
        .forEach(event -> last.put(
            event.key(),
            Optional.of(event.kv()).filter(kv -> event.type() == WatchEvent.Type.PUT)));
    last.keySet().removeIf(OwnKeys::isInternal);
    retriable(() -> {
      if (stored.isEmpty()) {
        // Before the first key: the next process must continue the copy of this revision.
        save(new Checkpoint(batch.checkpoint().revision(), Optional.of(settings.prefix())));
      }
      write(last);
      save(batch.checkpoint());
    });
  }

  private void write(Map<Bytes, Optional<KeyValue>> last) throws IOException, InterruptedException {
    Map<Long, Long> secondsByLease = LeaseGrants.secondsOf(
        client, last.values().stream().flatMap(Optional::stream).toList());
    Map<Bytes, Optional<MirrorTarget.Value>> values = new LinkedHashMap<>();
    Map<Bytes, Long> leaseSeconds = new HashMap<>();
    last.forEach((key, kv) -> {
      Bytes copy = settings.into().concat(key.slice(settings.prefix().length(), key.length()));
      values.put(copy, kv.flatMap(MirrorTarget.Value::of));
      kv.map(KeyValue::lease)
          .map(secondsByLease::get)
          .ifPresent(seconds -> leaseSeconds.put(copy, seconds));
    });
    target.write(values, leaseSeconds);
  }

  private void save(Checkpoint checkpoint) throws IOException, InterruptedException {
    target.write(
        Map.of(keys.checkpoint(), MirrorTarget.Value.of(Bytes.utf8(checkpoint.toString()))));
    stored = Optional.of(checkpoint);
  }

  @Override
  public Optional<Checkpoint> sync() {
    return stored;
  }

  private static void retriable(Step step) throws IOException, InterruptedException {
    try {
      step.run();
    } catch (RuntimeException e) {
      Throwable cause = Futures.cause(e);
      if (Outage.isTemporary(cause)
          || cause instanceof EtcdUnavailableException
          || (cause instanceof RefusedException refused
              && refused.code() == RefusalCode.NO_SPACE)) {
        throw new IOException(cause.getMessage(), cause);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    // The owner of the target closes it.
  }
}
