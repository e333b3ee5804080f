package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Completes a future with the result of a call that this module sends through jraft's transport.
 */
record CallFuture(CompletableFuture<Message> response) implements InvokeCallback {
  @Override
  public void complete(@Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      response.completeExceptionally(failure);
    } else {
      response.complete((Message) result);
    }
  }
}
