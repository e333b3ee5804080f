package io.quorate.client.typed;

import io.quorate.client.BlockingClient;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.call.CallResults;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An operation with the conversion of its result. Codecs never run on an I/O thread. */
record TypedOperation<R, T>(Operation<R> operation, Function<R, T> convert) {
  T await(BlockingClient client) {
    return convert.apply(client.execute(operation));
  }

  CompletableFuture<T> start(KvClient client) {
    return CallResults.map(client.execute(operation), convert);
  }
}
