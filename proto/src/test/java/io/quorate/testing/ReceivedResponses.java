package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages of a stream for a test. gRPC's threads add them, and the test's thread
 * takes them one by one.
 */
public final class ReceivedResponses<T> implements StreamObserver<T> {
  private static final long TIMEOUT_SECONDS = 60;

  private final BlockingQueue<T> messages = new LinkedBlockingQueue<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  @Override
  public void onNext(T message) {
    messages.add(message);
  }

  @Override
  public void onError(Throwable thrown) {
    failure.complete(thrown);
  }

  @Override
  public void onCompleted() {}

  /** Returns the next message. Fails if none arrives. */
  public T next() throws InterruptedException {
    T message = messages.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(message).as("nothing came, %s", failure.getNow(null)).isNotNull();
    return message;
  }

  /** Returns the next message; null if none arrives within this time. */
  public @Nullable T poll(long millis) throws InterruptedException {
    return messages.poll(millis, TimeUnit.MILLISECONDS);
  }

  /** Returns the error that ends the stream. */
  public Throwable failure() throws Exception {
    return failure.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
