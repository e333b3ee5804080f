package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.Manifest;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Puts the keys with a prefix from a backup into a cluster that is in use. They get new revisions and no leases. */
public final class PrefixRestore {
  private static final int PUTS_AT_ONCE = 256;

  private final QuorateClient client;
  private final BackupSource source;
  private final Bytes prefix;
  private final Bytes into;
  private final ArrayDeque<CompletableFuture<PutResult>> running = new ArrayDeque<>();
  private long keys;

  /**
   * @param into replaces the prefix
   */
  public PrefixRestore(QuorateClient client, BackupSource source, Bytes prefix, Bytes into) {
    this.client = client;
    this.source = source;
    this.prefix = prefix;
    this.into = into;
  }

  /** Returns the number of restored keys. Throws {@link BackupException} if the target prefix already has keys. */
  public long run() {
    boolean empty = client
        .range(
            KeyRange.prefix(into),
            RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .isEmpty();
    if (!empty) {
      throw new BackupException("the cluster already has keys with the prefix " + into
          + ": delete them first, or choose another --into-prefix");
    }
    for (Manifest.BackupFile file : source.manifest().files()) {
      source.verify(file);
      source.read(file, this::put);
    }
    running.forEach(CompletableFuture::join);
    return keys;
  }

  private void put(List<KeyValue> kvs) {
    for (KeyValue kv : kvs) {
      if (kv.key().startsWith(prefix)) {
        if (running.size() >= PUTS_AT_ONCE) {
          running.remove().join();
        }
        running.add(client.put(
            into.concat(kv.key().slice(prefix.length(), kv.key().length())), kv.value()));
        keys++;
      }
    }
  }
}
