package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutIfAbsent;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TokenBucket;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.datamove.transfer.Progress;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Puts the keys with a prefix from a backup into a cluster that is in use. They get new revisions.
 * Under their own names they keep their leases and times to live; under another prefix they are
 * copies to look at, which never expire. Used once. Blocks.
 */
@Api
public final class PrefixRestore {
  private static final int PUTS_AT_ONCE = 256;
  private static final int BYTES_AT_ONCE = 4 << 20;

  private final KvClient client;
  private final BackupSource source;
  private final Bytes prefix;
  private final Bytes into;
  private final RestoreOptions options;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final Retries retries;
  private final TokenBucket rate;
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** Time to live of the backup's leases that no restored key has named yet. */
  private final Map<Long, Long> unnamed = new HashMap<>();

  /** The same for the leases that this restore holds. */
  private final Map<Long, Long> held = new ConcurrentHashMap<>();

  /** Creates a restore with the default options, which reports no progress. */
  public PrefixRestore(QuorateClient client, BackupSource source, Bytes prefix, Bytes into) {
    this(client, source, prefix, into, RestoreOptions.DEFAULT, line -> {});
  }

  /**
   * Creates a restore.
   *
   * @param into replaces the prefix
   * @param progress receives lines for operators
   */
  public PrefixRestore(
      QuorateClient client,
      BackupSource source,
      Bytes prefix,
      Bytes into,
      RestoreOptions options,
      Consumer<String> progress) {
    this(client, source, prefix, into, options, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress, for the keys of any client. */
  public PrefixRestore(
      KvClient client,
      BackupSource source,
      Bytes prefix,
      Bytes into,
      RestoreOptions options,
      ProgressListener listener) {
    this.client = client;
    this.source = source;
    this.prefix = prefix;
    this.into = into;
    this.options = options;
    this.listener = listener;
    this.progress = listener::onLine;
    this.retries = new Retries(progress);
    this.rate = TokenBucket.pacing(options.bytesPerSecond());
  }

  /**
   * Returns the number of restored keys. Throws {@link BackupException} if the target prefix
   * already has keys.
   */
  public long run() {
    RestoreTarget.require(client, source, /* whole= */ false);
    if (!options.resume() && RestoreLoop.hasKeys(client, KeyRange.prefix(into))) {
      throw new BackupException(
          "the cluster already has keys with the prefix " + into
              + ": delete them first, choose another --into-prefix, or continue a restore with --resume");
    }
    if (!options.withoutAuth()
        && source.auth().filter(AuthImage::enabled).isPresent()
        && !new AuthTarget(client.base()).isEnabled()) {
      throw AuthTarget.openTarget();
    }
    BackupCheck.checksums(source, BackupJobs.parallel(options.parallel(), client.base()), progress);
    if (options.resume()) {
      PrefixResume resume = new PrefixResume(client, KeyRange.prefix(into));
      read(kvs -> resume.compare(kvs, retries));
      resume.finish(retries);
    }
    source.manifest().leases().forEach(lease -> unnamed.put(lease.id(), lease.ttlSeconds()));
    // The number of keys with the prefix is not known in advance.
    Progress done = new Progress(() -> CompletableFuture.completedFuture(0L));
    BackupJobs.run(
        1,
        List.<Callable<Long>>of(this::putAll),
        () -> done.report(keys.get(), bytes.get(), listener));
    retries.run(() -> LeaseGrants.forEach(
        held.entrySet(),
        lease -> client.leases().release(lease.getKey(), Duration.ofSeconds(lease.getValue()))));
    return keys.get();
  }

  private Long putAll() {
    read(this::put);
    return keys.get();
  }

  /** Passes on the keys with the prefix in batches, under their names in the target. */
  private void read(Consumer<List<KeyValue>> each) {
    Batcher<KeyValue> batches = new Batcher<>(PUTS_AT_ONCE, BYTES_AT_ONCE, KeyBatches::bytes, each);
    for (Manifest.BackupFile file : source.manifest().files()) {
      source.read(
          file,
          kvs -> kvs.stream()
              .filter(kv -> kv.key().startsWith(prefix))
              .map(this::moved)
              .forEach(batches::add));
    }
    batches.flush();
  }

  private KeyValue moved(KeyValue kv) {
    Bytes key = into.concat(kv.key().slice(prefix.length(), kv.key().length()));
    return into.equals(prefix) ? kv : new KeyValue(key, kv.value(), 0, 0, 0, 0);
  }

  private void put(List<KeyValue> kvs) {
    listener.onWriting();
    Map<Long, Long> named = new HashMap<>();
    kvs.forEach(kv -> Optional.ofNullable(unnamed.remove(kv.lease()))
        .ifPresent(ttl -> named.put(kv.lease(), ttl)));
    retries.run(() ->
        LeaseGrants.forEach(named.entrySet(), lease -> provide(lease.getKey(), lease.getValue())));
    retries.run(() -> kvs.stream().map(this::put).toList().forEach(CompletableFuture::join));
    keys.addAndGet(kvs.size());
    long size = kvs.stream().mapToLong(KeyBatches::bytes).sum();
    bytes.addAndGet(size);
    LockSupport.parkNanos(rate.reserve(size, System.nanoTime()));
  }

  /** Grants a lease again, unless its owner still keeps it alive. */
  private CompletableFuture<Void> provide(long lease, long ttlSeconds) {
    return client.leases().timeToLive(lease, false).thenCompose(status -> {
      if (status.exists() && !LeaseGrants.isHeld(status)) {
        return CompletableFuture.allOf();
      }
      held.put(lease, ttlSeconds);
      return LeaseGrants.hold(client.base(), lease, ttlSeconds);
    });
  }

  /** A key that a client has written meanwhile stays. */
  private CompletableFuture<?> put(KeyValue kv) {
    return PutIfAbsent.put(client, kv.key(), kv.value(), kv.putOptions())
        .handle((done, failure) -> {
          // A lease that ended meanwhile would have deleted the key.
          if (failure != null
              && !(Futures.cause(failure) instanceof RefusedException refused
                  && refused.code() == RefusalCode.LEASE_NOT_FOUND)) {
            throw KeyBatches.explained(new CompletionException(Futures.cause(failure)), kv.key());
          }
          return true;
        });
  }
}
