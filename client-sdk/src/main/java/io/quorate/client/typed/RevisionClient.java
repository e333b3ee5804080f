package io.quorate.client.typed;

import io.quorate.client.ForwardingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.RangeOptions;
import io.quorate.client.RequestOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.ParallelReads;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the keys of another client at one revision, and refuses all other operations. Thread-safe.
 */
final class RevisionClient extends ForwardingClient {
  private final KvClient client;
  private final long revision;

  RevisionClient(KvClient client, long revision) {
    super(client);
    if (revision < 1) {
      throw new IllegalArgumentException("a revision is at least 1: " + revision);
    }
    this.client = client instanceof RevisionClient other ? other.client : client;
    this.revision = revision;
  }

  @Override
  @SuppressWarnings("unchecked") // Each kind has one class, which fixes R.
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    CompletableFuture<?> result = switch (operation.kind()) {
      case GET -> get(((Operation.Get) operation).key(), options);
      case GET_ALL ->
        ParallelReads.of(((Operation.GetAll) operation).keys(), key -> get(key, options));
      case RANGE -> {
        TxnOp.Range read = (TxnOp.Range) operation;
        yield client.execute(new TxnOp.Range(read.range(), read.options().at(revision)), options);
      }
      case PAGE -> {
        Operation.Page read = (Operation.Page) operation;
        yield client.execute(
            new Operation.Page(read.range(), read.options().at(revision)), options);
      }
      case REVISION -> CompletableFuture.completedFuture(revision);
      default ->
        CompletableFuture.failedFuture(new IllegalStateException("a view at revision " + revision
            + " only reads keys; use the view that has created it"));
    };
    return (CompletableFuture<R>) result;
  }

  private CompletableFuture<Optional<KeyValue>> get(Bytes key, RequestOptions options) {
    TxnOp.Range read =
        new TxnOp.Range(KeyRange.single(key), RangeOptions.DEFAULT.at(revision).withoutCount());
    return CallResults.map(
        client.execute(read, options), found -> found.kvs().stream().findFirst());
  }
}
