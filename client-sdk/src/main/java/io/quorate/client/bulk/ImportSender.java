package io.quorate.client.bulk;

import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.OpKind;
import io.quorate.client.call.RegionClient;
import io.quorate.client.kv.Restoring;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.ImportRequest;
import io.quorate.proto.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Sends single batches of an import. Thread-safe. Blocks. */
public record ImportSender(QuorateClient client, RegionClient regions) {
  /** Number of request timeouts after which a batch has failed. */
  private static final int ATTEMPTS = 6;

  /** Returns whether the range of the batch has exactly its keys and values. */
  public boolean isImported(KeyRange span, ImportRequest batch) {
    List<KeyValue> found = client
        .blocking()
        .range(span, RangeOptions.DEFAULT.withLimit(batch.getKvsCount() + 1L).withoutCount())
        .kvs();
    return found.size() == batch.getKvsCount()
        && IntStream.range(0, found.size())
            .allMatch(i -> found.get(i).key().equals(Bytes.of(batch.getKvs(i).getKey()))
                && found.get(i).value().equals(Bytes.of(batch.getKvs(i).getValue())));
  }

  /** Writes a batch, in parts if it spans regions or exceeds the limit of their stores. */
  public void send(ImportRequest batch) {
    for (int attempt = 1; ; attempt++) {
      try {
        var unused = execute(batch).join();
        return;
      } catch (CompletionException e) {
        Throwable cause = CallResults.unwrap(e);
        if (cause instanceof RefusedException refused
            && Restoring.needsHalves(refused)
            && batch.getKvsCount() > 1) {
          int middle = batch.getKvsCount() / 2;
          send(ImportRequest.newBuilder()
              .addAllKvs(batch.getKvsList().subList(0, middle))
              .build());
          send(ImportRequest.newBuilder()
              .addAllKvs(batch.getKvsList().subList(middle, batch.getKvsCount()))
              .build());
          return;
        }
        boolean temporary =
            cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
        if (!temporary || attempt == ATTEMPTS) {
          throw cause instanceof QuorateException failure ? failure : e;
        }
      }
    }
  }

  private CompletableFuture<Boolean> execute(ImportRequest batch) {
    KeyRange span = new KeyRange(
        Bytes.of(batch.getKvs(0).getKey()),
        Bytes.of(batch.getKvs(batch.getKvsCount() - 1).getKey()).next());
    long deadline = regions.deadlineNanos(Optional.empty());
    return regions
        .features()
        .await(Protocol.WHOLE_RANGES, deadline)
        .thenCompose(supported -> regions.execute(
            new ComposedOperation<>(
                OpKind.IMPORT,
                span.start(),
                span,
                /* writes= */ true,
                /* respectsLocks= */ true,
                Math.max(1, batch.getSerializedSize() - Protocol.RESTORE_OVERHEAD_BYTES),
                request -> request.setImportKeys(batch),
                Response.BodyCase.IMPORT_KEYS,
                response -> true),
            deadline,
            /* direct= */ true));
  }
}
