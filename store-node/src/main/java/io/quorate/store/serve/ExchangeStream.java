package io.quorate.store.serve;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.admission.FairGate;
import io.quorate.admission.Ticket;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.UnreadResponseTimeout;
import io.quorate.model.Protocol;
import io.quorate.model.RegionError;
import io.quorate.model.RegionError.Misdirected;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.raft.mailbox.BatchEnd;
import io.quorate.raft.mailbox.LocalRunQueue;
import io.quorate.region.wire.RetryRefusals;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream. It passes requests to their regions and sends the responses in batches.
 *
 * <p>Owner: {@link StoreService}. Requests arrive on the connection's event loop, and responses
 * leave on it. So a batch of responses costs one wake-up. Responses may be added on any thread.
 */
final class ExchangeStream implements StreamObserver<RequestBatch> {
  private static final String TOO_LARGE = "etcdserver: request is too large";
  private static final int BUSY_RETRY_MILLIS = 20;

  /** Estimated heap of a waiting request in addition to its message. */
  private static final int REQUEST_OBJECT_BYTES = 384;

  private final ServerCallStreamObserver<ResponseBatch> call;
  private final EnvelopeCheck check;
  private final RegionDispatch regions;
  private final StoreLimits limits;
  private final MemoryPool requests;
  private final RequestMemory namespaceMemory;
  private final Duration wait;
  private final Runnable disconnect = ClientConnection.closer();
  private final ExchangeCounters counters;
  private final BooleanSupplier storeIsBusy;
  private final Consumer<ExchangeStream> onEnd;
  private final Executor loop;
  private final FairGate gate;
  private final StreamAdmission admission;
  private final LongFunction<String> tenantOfClient;

  /** Whether the client is a gateway, whose requests take the shares of the flows they name. */
  private final boolean trustsFlows;

  private String tenant = "";

  /**
   * Holds the responses until they are written. From the first message on it is the client's share.
   */
  private volatile MemoryPool memory;

  /** Returns the client's share. Null before the first message and after the end. */
  private final AtomicReference<@Nullable Runnable> leave = new AtomicReference<>();

  private final Runnable requestDrain = this::scheduleDrain;
  private final ConcurrentLinkedQueue<QueuedResponse> ready = new ConcurrentLinkedQueue<>();
  /**
   * Number of drain requests since the running drain last checked. Above 0, a drain is running or
   * scheduled.
   */
  private final AtomicInteger drains = new AtomicInteger();

  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong backlogBytes = new AtomicLong();
  private final AtomicBoolean readingPaused = new AtomicBoolean();
  private volatile boolean ended;
  private volatile boolean halfClosed;
  private volatile boolean closing;
  /** Status with which the stream ends when it is idle. New requests are refused meanwhile. */
  private volatile Status last = Status.OK;

  /**
   * Size of the responses that the transport may still hold in bytes. Accessed only by
   * {@link #drain}.
   */
  private long unwritten;
  /** Set while the client does not read. Accessed only by {@link #drain}. */
  private @Nullable UnreadResponseTimeout unread;

  /** Whether the transport has had its turn to write the {@link #unwritten} responses. */
  private volatile boolean flushed;

  private boolean identitySent;
  private @Nullable Envelope envelope;
  private @Nullable Misdirected misdirected;

  private record QueuedResponse(Response response, int requestBytes, int responseBytes) {}

  ExchangeStream(
      ServerCallStreamObserver<ResponseBatch> call,
      EnvelopeCheck check,
      RegionDispatch regions,
      StoreLimits limits,
      RequestMemory memory,
      ExchangeCounters counters,
      BooleanSupplier storeIsBusy,
      FairGate gate,
      LongFunction<String> tenantOfClient,
      boolean trustsFlows,
      Consumer<ExchangeStream> onEnd) {
    this.call = call;
    this.check = check;
    this.regions = regions;
    this.limits = limits;
    this.requests = memory.pool(Part.REGION_REQUESTS);
    this.namespaceMemory = memory;
    this.memory = memory.pool(Part.REGION_RESPONSES);
    this.wait = memory.maxWait();
    this.counters = counters;
    this.storeIsBusy = storeIsBusy;
    this.onEnd = onEnd;
    this.loop = loopOfThisThread();
    this.gate = gate;
    this.admission = new StreamAdmission(gate, loop, System::nanoTime);
    this.tenantOfClient = tenantOfClient;
    this.trustsFlows = trustsFlows;
    call.disableAutoRequest();
    call.setOnReadyHandler(this::scheduleDrain);
    call.setOnCancelHandler(this::end);
    call.request(1);
  }

  /**
   * Returns the connection's event loop, on which streams are opened (direct executor). On other
   * threads, responses are sent directly.
   */
  private static Executor loopOfThisThread() {
    EventExecutor current = ThreadExecutorMap.currentExecutor();
    return current == null ? Runnable::run : current;
  }

  @Override
  public void onNext(RequestBatch batch) {
    counters.received().count(batch.getRequestsCount());
    if (batch.hasEnvelope() || envelope == null) {
      if (envelope == null) {
        join(batch.getEnvelope().getClientId());
      }
      envelope = batch.getEnvelope();
      Optional<Misdirected> wrong = check.refuse(envelope);
      misdirected = wrong.orElse(null);
    }
    Envelope from = envelope;
    LocalRunQueue.handle(() -> {
      for (Request request : batch.getRequestsList()) {
        take(from, request);
      }
    });
    readingPaused.set(true);
    requestNext();
  }

  private void join(long client) {
    tenant = tenantOfClient.apply(client);
    namespaceMemory.connect(client);
    memory = namespaceMemory.responsesOf(client);
    leave.set(() -> namespaceMemory.disconnect(client));
  }

  /**
   * Requests the client's next message, unless too many responses are waiting, or the client does
   * not read and memory is short.
   */
  private void requestNext() {
    if (backlogBytes.get() < limits.answerBacklogBytes()
        && (call.isReady() || !memory.isFull())
        && readingPaused.compareAndSet(true, false)) {
      call.request(1);
    }
  }

  private void take(Envelope from, Request request) {
    int bytes = request.getSerializedSize() + REQUEST_OBJECT_BYTES;
    int waiting = inFlight.incrementAndGet();
    if (misdirected != null) {
      refuse(request, misdirected);
    } else if (closing) {
      refuse(
          request,
          new RegionError.Unavailable(
              last.isOk()
                  ? "store " + check.identity().store() + " is shutting down"
                  : String.valueOf(last.getDescription())));
    } else if (Protocol.countedBytes(request) > limits.requestBytes()) {
      Refusal tooLarge = Refusal.newBuilder()
          .setCode(RefusalCode.REQUEST_TOO_LARGE)
          .setMessage(TOO_LARGE)
          .build();
      finish(request, responseTo(request).setRefusal(tooLarge).build(), 0);
    } else if (waiting > limits.streamRequests()) {
      refuse(
          request,
          busy("this stream already has " + limits.streamRequests() + " pending requests"));
    } else if (exceedsShare(request) || !requests.tryReserve(bytes)) {
      refuse(
          request,
          busy("this store already has " + requests.limit() + " bytes of pending requests"));
    } else if (RequestKind.of(request).isForeground()) {
      beginWhenAdmitted(from, request, bytes);
    } else {
      regions.handle(from, request, response -> finish(request, response, bytes));
    }
  }

  /** The last quarter of the memory is kept for tenants without waiting requests. */
  private boolean exceedsShare(Request request) {
    return RequestKind.of(request).isForeground()
        && requests.used() > requests.limit() / 4 * 3
        && gate.hasWaiting(flowOf(request));
  }

  private String flowOf(Request request) {
    return trustsFlows && !request.getFlow().isEmpty() ? request.getFlow() : tenant;
  }

  private void beginWhenAdmitted(Envelope from, Request request, int bytes) {
    Ticket ticket = new Ticket(flowOf(request), request.getSerializedSize());
    Consumer<Response> sink = response -> {
      finish(request, response, bytes);
      gate.leave(ticket, response.getSerializedSize());
    };
    if (admission.tryEnter(ticket)) {
      regions.handle(from, request, sink);
      return;
    }
    admission.defer(ticket, request, new StreamAdmission.Next() {
      @Override
      public void start(Request admitted) {
        if (ended) {
          drop();
        } else {
          regions.handle(from, admitted, sink);
        }
      }

      @Override
      public void drop() {
        sink.accept(error(request, busy("the request's turn did not come before its deadline")));
      }
    });
  }

  private static RegionError busy(String reason) {
    return new RegionError.ServerBusy(
        BUSY_RETRY_MILLIS, "etcdserver: too many requests: " + reason);
  }

  private void refuse(Request request, RegionError error) {
    finish(request, error(request, error), 0);
  }

  private static Response error(Request request, RegionError error) {
    return responseTo(request).setRegionError(Wire.error(error)).build();
  }

  private static Response.Builder responseTo(Request request) {
    return Response.newBuilder().setRequestId(request.getRequestId());
  }

  private void finish(Request request, Response result, int requestBytes) {
    Response response = RetryRefusals.resolve(request, result);
    int responseBytes = response.getSerializedSize();
    backlogBytes.addAndGet(responseBytes);
    memory.add(responseBytes);
    ready.add(new QueuedResponse(response, requestBytes, responseBytes));
    BatchEnd.run(requestDrain);
  }

  private void scheduleDrain() {
    if (drains.getAndIncrement() == 0) {
      onLoop(this::drain);
    }
  }

  private void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The event loop and the connection are closed, so only release the memory.
      ended = true;
      task.run();
    }
  }

  private void drain() {
    int seen = drains.get();
    int sent = 0;
    while (true) {
      sent += send();
      seen = drains.addAndGet(-seen);
      if (seen == 0) {
        counters.wakeUps().count(sent);
        return;
      }
    }
  }

  /**
   * Sends the waiting responses and returns their number. Called only by {@link #drain}, which
   * never runs concurrently.
   */
  private int send() {
    int sent = 0;
    releaseWritten();
    while (!ready.isEmpty() && (ended || call.isReady())) {
      ResponseBatch.Builder batch = ResponseBatch.newBuilder();
      int responseCount = 0;
      long responseBytes = 0;
      long requestBytes = 0;
      while (responseBytes < limits.answerBytes()) {
        QueuedResponse response = ready.poll();
        if (response == null) {
          break;
        }
        batch.addResponses(response.response);
        responseCount++;
        responseBytes += response.responseBytes;
        requestBytes += response.requestBytes;
      }
      sent += responseCount;
      inFlight.addAndGet(-responseCount);
      backlogBytes.addAndGet(-responseBytes);
      requests.release(requestBytes);
      unwritten += responseBytes;
      if (!ended) {
        counters.sent().count(responseCount);
        call.onNext(addIdentity(batch).setBusy(storeIsBusy.getAsBoolean()).build());
      }
    }
    releaseWritten();
    requestNext();
    if ((halfClosed || closing) && !ended && inFlight.get() == 0) {
      end();
      if (last.isOk()) {
        call.onCompleted();
      } else {
        call.onError(last.asRuntimeException());
      }
    }
    return sent;
  }

  /**
   * Releases the memory of written responses. The transport is ready again after it has written
   * everything.
   */
  private void releaseWritten() {
    if (ended || call.isReady()) {
      memory.release(unwritten);
      unwritten = 0;
      flushed = false;
      if (unread != null) {
        unread.close();
        unread = null;
      }
    } else if (unread == null && unwritten > 0) {
      if (flushed) {
        unread = UnreadResponseTimeout.start(unwritten, wait, memory::isContended, disconnect);
      } else {
        drainAfterFlush();
      }
    }
  }

  /**
   * The transport's next task usually writes everything. A timeout for each batch would wake the
   * timer's thread twice.
   */
  private void drainAfterFlush() {
    onLoop(() -> {
      flushed = true;
      scheduleDrain();
    });
  }

  /** Adds the store's identity to the first response of the stream. */
  private ResponseBatch.Builder addIdentity(ResponseBatch.Builder batch) {
    if (!identitySent) {
      identitySent = true;
      StoreIdentity self = check.identity();
      batch.setEnvelope(Envelope.newBuilder()
          .setClusterId(self.clusterId())
          .setProtocolVersion(Protocol.VERSION)
          .setFromStore(self.store().value())
          .setFromIncarnation(self.incarnation()));
    }
    return batch;
  }

  @Override
  public void onError(Throwable failure) {
    end();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    scheduleDrain();
  }

  /** Refuses new requests, and ends the stream when all pending ones have a response. */
  void closeWhenIdle() {
    closing = true;
    scheduleDrain();
  }

  /**
   * Same as {@link #closeWhenIdle}, with an error status, so that the client can authenticate
   * again.
   */
  void endWhenIdle(Status why) {
    last = why;
    closeWhenIdle();
  }

  private void end() {
    ended = true;
    Runnable once = leave.getAndSet(null);
    if (once != null) {
      once.run();
    }
    onEnd.accept(this);
    scheduleDrain();
  }
}
