package io.quorate.gateway.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.Status;
import io.quorate.client.Authorization;
import io.quorate.client.ReadMemory;
import io.quorate.client.RequestContext;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.RequestMemory.State;
import io.quorate.memory.UnreadResponseTimeout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Memory that one call of etcd's API uses: its request, the data that is read for its response,
 * then the response until it is written to the connection. Thread-safe.
 */
public final class CallMemory implements ReadMemory {
  private static final Context.Key<CallMemory> KEY = Context.key("quorate-call-memory");

  /** Reserved before a range is read: about the size of one page. */
  private static final long PAGE_BYTES = 1 << 20;

  /** A larger response is read page by page. */
  private static final long SMALL_BYTES = 4 << 20;

  /** The client of a smaller response has no timeout while the account is nearly empty. */
  private static final long NOTICED_BYTES = 64 << 10;

  /** Requests up to this size pass larger ones that wait, and responses need no reservation. */
  private static final long PASSING_BYTES = 4 << 10;

  public static final Status ENDED =
      Status.CANCELLED.withDescription("quorate: the call was cancelled");

  private final MemoryPool requests;
  private final MemoryPool responseMemory;
  private final MemoryPool ranges;
  private final MemoryPool smallResponses;
  private final MemoryPool openCalls;
  private final Duration wait;
  private final Runnable disconnect;

  // Guarded by this.
  @GuardedBy("this")
  private long request;
  /** Bytes reserved from the pool for responses, and the part in use. */
  @GuardedBy("this")
  private long reserved;

  @GuardedBy("this")
  private long used;
  /** Bytes reserved from the pool for large ranges. */
  @GuardedBy("this")
  private long large;

  /** Whether the service has asked for the memory of its response itself. */
  @GuardedBy("this")
  private boolean admitted;

  /** Size of the response, if it is a small one. */
  @GuardedBy("this")
  private long small;

  @GuardedBy("this")
  private @Nullable LargeMessage largeResponse;

  @GuardedBy("this")
  private @Nullable UnreadResponseTimeout unread;

  @GuardedBy("this")
  private boolean over;

  private volatile String flow = "";
  private volatile Authorization authorization = Authorization.NONE;

  /**
   * Creates the memory of a new call.
   *
   * @param disconnect closes the client's connection
   */
  CallMemory(RequestMemory memory, Runnable disconnect) {
    this.disconnect = disconnect;
    this.wait = memory.maxWait();
    this.requests = memory.pool(Part.CALLS);
    this.responseMemory = memory.pool(Part.RESPONSES);
    this.ranges = memory.pool(Part.RANGES);
    this.smallResponses = memory.pool(State.SMALL_RESPONSES);
    this.openCalls = memory.pool(State.OPEN_CALLS);
  }

  /** Returns the memory of the call that the current thread serves. */
  public static CallMemory current() {
    return of(Context.current());
  }

  /** Returns the memory of the call with this context. */
  public static CallMemory of(Context context) {
    CallMemory memory = KEY.get(context);
    if (memory == null) {
      throw new IllegalStateException(
          "the call has no memory quota: the service lacks its MemoryGate");
    }
    return memory;
  }

  /** Sets the permission check that has admitted the call. */
  public void setAuthorization(Authorization admitted) {
    authorization = admitted;
  }

  public Authorization authorization() {
    return authorization;
  }

  Context context() {
    return Context.current().withValue(KEY, this);
  }

  /** Reserves memory for the request. Returns false if there is not enough. */
  synchronized boolean takeRequest(long bytes) {
    if (over || !(bytes <= PASSING_BYTES ? requests.tryGrow(bytes) : requests.tryReserve(bytes))) {
      return false;
    }
    request += bytes;
    return true;
  }

  /**
   * Waits for the memory of a request that does not fit now. Meanwhile the request counts as a
   * large range.
   *
   * @return fails with {@link MemoryExhaustedException} after the timeout
   */
  CompletableFuture<Void> awaitRequest(long bytes) {
    if (!ranges.tryReserve(bytes)) {
      return CompletableFuture.failedFuture(requests.exhausted());
    }
    return requests
        .reserve(bytes)
        .whenComplete((granted, failure) -> ranges.release(bytes))
        .thenAccept(granted -> {
          synchronized (this) {
            if (!over) {
              request += bytes;
              return;
            }
          }
          requests.release(bytes);
          throw ENDED.asRuntimeException();
        });
  }

  /** Waits for the memory of one page before a range is read. */
  public CompletableFuture<Void> awaitPage() {
    long page = Math.min(PAGE_BYTES, responseMemory.limit());
    return responseMemory.reserve(page).thenCompose(granted -> keep(responseMemory, page));
  }

  /**
   * Reserves memory for a response that was read, if it is free now. Otherwise the caller must drop
   * the response.
   */
  public synchronized boolean tryHold(long bytes) {
    admitted = true;
    if (over || bytes <= Math.max(PASSING_BYTES, Math.max(reserved, large))) {
      return true;
    }
    if (!isLarge(bytes) && responseMemory.tryTake(bytes - reserved, /* passes= */ reserved > 0)) {
      reserved = bytes;
    } else if (isLarge(bytes)
        && !responseMemory.isFull()
        && ranges.tryTake(bytes - large, /* passes= */ large > 0)) {
      large = bytes;
    }
    return bytes <= Math.max(reserved, large);
  }

  private boolean isLarge(long bytes) {
    return bytes > responseMemory.limit() / 4;
  }

  /**
   * Releases the memory of a dropped response, and waits for this much until the call ends.
   *
   * @return fails with {@link MemoryExhaustedException} if the memory can never be granted, or too
   *     many calls wait
   */
  public CompletableFuture<Void> await(long bytes) {
    reset();
    // A large response also waits until the other pool has room, where it is counted once it is
    // JSON.
    return isLarge(bytes)
        ? await(ranges, bytes).thenCompose(held -> await(responseMemory, 1))
        : await(responseMemory, bytes);
  }

  private CompletableFuture<Void> await(MemoryPool pool, long bytes) {
    CompletableFuture<Void> granted = pool.reserve(bytes);
    if (granted.isCompletedExceptionally()) {
      return granted;
    }
    // Not on the thread that released the memory, since that one may be inside another call.
    return granted
        .handle((done, late) -> late == null)
        .thenComposeAsync(
            held -> held ? keep(pool, bytes) : isOver() ? ended() : await(pool, bytes));
  }

  private CompletableFuture<Void> keep(MemoryPool pool, long bytes) {
    synchronized (this) {
      if (!over) {
        if (pool.equals(ranges)) {
          large += bytes;
        } else {
          reserved += bytes;
        }
        return CompletableFuture.completedFuture(null);
      }
    }
    pool.release(bytes);
    return ended();
  }

  private static CompletableFuture<Void> ended() {
    return CompletableFuture.failedFuture(ENDED.asRuntimeException());
  }

  public synchronized boolean isOver() {
    return over;
  }

  /** Returns the context in which the SDK serves the write of this call. */
  public RequestContext requestContext() {
    return new RequestContext(/* inline= */ true, this, this::isOver, flow, authorization);
  }

  /** Returns the context of a read that is counted in another way. Only writes are fenced. */
  public RequestContext ofRead(ReadMemory counter) {
    return new RequestContext(/* inline= */ true, counter, this::isOver, "", Authorization.NONE);
  }

  /** Called before the service starts the call. */
  void setFlow(String name) {
    flow = name;
  }

  /** Returns the bytes read so far. */
  synchronized long used() {
    return used;
  }

  /**
   * Returns the same memory with a lower limit, for a response that can be built as a
   * {@link LargeMessage} instead.
   */
  public RequestContext ofSmallResponse() {
    long most = Math.min(SMALL_BYTES, responseMemory.limit() / 4);
    return ofRead(bytes -> {
      if (used() + bytes > most) {
        throw responseMemory.exhausted();
      }
      add(bytes);
    });
  }

  @Override
  public synchronized void add(long bytes) {
    if (over) {
      throw ENDED.asRuntimeException();
    }
    used += bytes;
    if (large > 0) {
      grow(used - large);
    } else if (used > reserved) {
      long more = used - reserved;
      if (used <= responseMemory.limit() / 4 && responseMemory.tryGrow(more)) {
        reserved += more;
      } else {
        grow(used);
        responseMemory.release(reserved);
        reserved = 0;
      }
    }
  }

  @GuardedBy("this")
  private void grow(long bytes) {
    if (bytes <= 0) {
      return;
    }
    if (!ranges.tryGrow(bytes)) {
      throw ranges.exhausted();
    }
    large += bytes;
  }

  /**
   * A result must fit into what the call has reserved. Without a reservation it is dropped if it
   * finds no memory.
   */
  @Override
  public synchronized long maxResultBytes() {
    long held = Math.max(reserved, large);
    return held > 0 ? held : ranges.limit();
  }

  /**
   * Reserves the free memory for large responses, instead of what the call holds.
   *
   * @throws MemoryExhaustedException if less than a page is free
   */
  public synchronized void holdAllFree() {
    if (over) {
      throw ENDED.asRuntimeException();
    }
    reset();
    grow(Math.max(PAGE_BYTES, ranges.free()));
  }

  /** Releases the memory of a response that will not be built. */
  public synchronized void reset() {
    responseMemory.release(reserved);
    ranges.release(large);
    reserved = 0;
    used = 0;
    large = 0;
  }

  /**
   * Counts only the bytes of the finished response from now on. It is sent even if the pool is
   * exhausted, since it may report a write.
   */
  synchronized void send(long bytes) {
    if (over) {
      return;
    }
    // Charged before the reservation is released, so that no waiting call gets that memory too.
    boolean isSmall = bytes <= PASSING_BYTES;
    MemoryPool account = isSmall ? smallResponses : isLarge(bytes) ? ranges : responseMemory;
    account.add(bytes);
    reset();
    if (isSmall) {
      small += bytes;
    } else if (isLarge(bytes)) {
      large = bytes;
    } else {
      reserved = bytes;
    }
    if (unread == null && (bytes >= NOTICED_BYTES || account.used() > account.limit() / 16)) {
      unread = UnreadResponseTimeout.start(
          bytes,
          wait,
          () -> isSmall
              ? openCalls.isContended()
              : responseMemory.isContended() || ranges.isContended(),
          disconnect);
    }
  }

  /**
   * Like {@link #send}, for a response that may be refused. Returns false if the call has reserved
   * nothing for it, and the memory is not free.
   */
  synchronized boolean trySend(long bytes) {
    if (!admitted && reserved == 0 && large == 0 && !tryHold(bytes)) {
      responseMemory.refused();
      return false;
    }
    send(bytes);
    return true;
  }

  MemoryExhaustedException exhausted() {
    return responseMemory.exhausted();
  }

  /**
   * Builds a large response instead of the one that was begun. It is closed at the end of the call.
   *
   * @param build adds all parts to the response
   */
  public CompletableFuture<Object> sendLarge(
      LargeMessage response, Supplier<CompletableFuture<Void>> build) {
    synchronized (this) {
      reset();
      if (over) {
        return CompletableFuture.failedFuture(ENDED.asRuntimeException());
      }
      largeResponse = response;
    }
    return build.get().thenApply(built -> {
      response.requireOneMessage();
      response.limitReadTime(disconnect);
      return response;
    });
  }

  /** Releases all memory at the end of the call. Idempotent. */
  void end() {
    LargeMessage sent;
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      reset();
      if (unread != null) {
        unread.close();
      }
      requests.release(request);
      smallResponses.release(small);
      sent = largeResponse;
    }
    if (sent != null) {
      sent.closeUnlessDetached();
    }
  }
}
