package io.quorate.client.call;

import io.quorate.client.QuorateException;
import io.quorate.client.retry.Failure;
import io.quorate.client.store.Deliveries;
import io.quorate.model.Bytes;
import io.quorate.model.RequestKind;
import io.quorate.model.StoreId;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Provides the routes, timers and connections of a {@link RegionCall}. Implemented by
 * {@link RegionClient}, and on simulated time in tests.
 */
interface CallOwner {
  /** Sends the next attempt of a call. */
  void start(RegionCall<?> call);

  void succeeded(RegionCall<?> call);

  /** Retries a call whose attempt has failed, or ends it. */
  void failed(RegionCall<?> call, Failure failure, Deliveries deliveries);

  /** Sends a call again after the locks in the response were resolved. */
  void locked(RegionCall<?> call, Response response);

  /** Sends a call again when its caller has passed the current users and roles. */
  void reauthorize(RegionCall<?> call, CompletableFuture<Void> permitted);

  /** Records the end of a call. */
  void finished(RequestKind kind, long startNanos, @Nullable QuorateException error);

  /** Returns the newest revision that was passed to {@link #observeRevision}. */
  long newestRevision();

  void observeRevision(long revision);

  /** Returns whether the region of the key has a known leader on another store. */
  boolean isLedElsewhere(Bytes key, StoreId store);

  /** See {@link Witnesses}. */
  void addWitness(Request.Builder request);
}
