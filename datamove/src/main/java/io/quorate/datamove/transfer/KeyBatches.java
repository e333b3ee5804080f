package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.concurrent.Futures;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sizes the batches in which copies write keys. Stateless.
 *
 * @hidden
 */
@Internal
public final class KeyBatches {
  /** Allows for the revisions of a key and the message around it. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final int REQUEST_KEYS = 1_000;
  private static final int REQUEST_BYTES = 512 << 10;

  private KeyBatches() {}

  /** Creates a batcher of keys whose batches fit into one request to a region. */
  public static <T> Batcher<T> ofRequests(Function<T, KeyValue> key, Consumer<List<T>> batches) {
    return new Batcher<>(REQUEST_KEYS, REQUEST_BYTES, item -> bytes(key.apply(item)), batches);
  }

  /** Returns the size with which a key counts. */
  public static long bytes(KeyValue kv) {
    return (long) KEY_OVERHEAD_BYTES + kv.key().length() + kv.value().length();
  }

  /**
   * Returns the failure of a batch, with the name of its only key if that is too large for a
   * request.
   */
  public static RuntimeException explained(RuntimeException failure, Bytes firstKey) {
    return Futures.cause(failure) instanceof RefusedException refused
            && refused.code() == RefusalCode.REQUEST_TOO_LARGE
        ? new BackupException(
            "key " + firstKey
                + " and its value exceed the request limit of the target: check --max-request-bytes of its stores, or make the value smaller in the source",
            failure)
        : failure;
  }
}
