package io.quorate.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.etcd.WatchGrpc;
import org.jspecify.annotations.Nullable;

/**
 * Passes one call on to another server, message by message, at the pace of the slower side. The
 * call may begin long after the client has sent it. Callbacks of each side come one after another.
 */
final class ForwardedCall extends ServerCall.Listener<byte[]> implements CallGate.Held {
  private static final Status MOVED =
      Status.UNAVAILABLE.withDescription("quorate: the gateway moves to the new cluster; retry");

  private static final String WATCH = WatchGrpc.getWatchMethod().getFullMethodName();

  private final ServerCall<byte[], byte[]> client;
  private final Metadata headers;
  private final Channel old;
  private final Channel cluster;
  private final boolean endless;
  private final @Nullable Deadline deadline;
  private final CallGate gate;

  /** Absent unless the call is a watch stream to the old cluster. Set when the call has started. */
  private @Nullable WatchHandover handover;

  private volatile boolean halfClosed;

  @GuardedBy("this")
  private @Nullable ClientCall<byte[], byte[]> server;

  private boolean ended;

  /**
   * Creates a call that is not started.
   *
   * @param old channel for {@link CallGate.Route#OLD}
   * @param cluster channel for {@link CallGate.Route#NEW}
   */
  ForwardedCall(
      ServerCall<byte[], byte[]> client,
      Metadata headers,
      Channel old,
      Channel cluster,
      boolean endless,
      @Nullable Deadline deadline,
      CallGate gate) {
    this.client = client;
    this.headers = headers;
    this.old = old;
    this.cluster = cluster;
    this.endless = endless;
    this.deadline = deadline;
    this.gate = gate;
  }

  @Override
  public boolean isEndless() {
    return endless;
  }

  @Override
  public boolean isStream() {
    return client.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY;
  }

  @Override
  public void start(CallGate.Route route) {
    ClientCall<byte[], byte[]> call;
    synchronized (this) {
      if (ended) {
        return;
      }
      Channel to = route == CallGate.Route.OLD ? old : cluster;
      call = to.newCall(
          client.getMethodDescriptor(),
          deadline == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadline(deadline));
      server = call;
    }
    call.start(new Responses(), headers);
    if (route == CallGate.Route.OLD
        && WATCH.equals(client.getMethodDescriptor().getFullMethodName())) {
      synchronized (this) {
        handover = new WatchHandover();
      }
    }
    call.request(1);
    client.request(1);
  }

  private synchronized @Nullable ClientCall<byte[], byte[]> server() {
    return server;
  }

  @Override
  public void onMessage(byte[] message) {
    ClientCall<byte[], byte[]> to = server();
    if (to != null && send(() -> to.sendMessage(message)) && to.isReady()) {
      client.request(1);
    }
  }

  /**
   * Sends to the server, except during a handover: the client repeats requests without a response
   * on its next stream. Returns whether it was sent.
   */
  private boolean send(Runnable request) {
    synchronized (this) {
      if (handover != null) {
        // The handover sends from another thread.
        if (!handover.isStarted()) {
          request.run();
        }
        return !handover.isStarted();
      }
    }
    // Without the lock: a service of this process runs on this thread, with locks of its own.
    request.run();
    return true;
  }

  @Override
  public void onHalfClose() {
    ClientCall<byte[], byte[]> to = server();
    halfClosed = true;
    if (to != null) {
      send(to::halfClose);
    }
  }

  @Override
  public void onReady() {
    ClientCall<byte[], byte[]> to = server();
    if (to != null && client.isReady()) {
      to.request(1);
    }
  }

  @Override
  public void onCancel() {
    finish(null, new Metadata());
    ClientCall<byte[], byte[]> to = server();
    if (to != null) {
      to.cancel("the client cancelled the call", null);
    }
  }

  @Override
  public void end() {
    finish(MOVED, new Metadata());
    ClientCall<byte[], byte[]> to = server();
    if (to != null) {
      to.cancel("the gateway moves to the new cluster", null);
    }
  }

  @Override
  public void handOver(long lastRevision, long compacted, TaskScheduler timer) {
    WatchHandover running;
    synchronized (this) {
      running = handover != null && handover.start(lastRevision, compacted) ? handover : null;
    }
    if (running == null) {
      end();
    } else {
      tick(running, timer);
    }
  }

  private void tick(WatchHandover running, TaskScheduler timer) {
    if (step(running)) {
      timer.after(WatchHandover.INTERVAL, () -> tick(running, timer));
    } else {
      end();
    }
  }

  /** Returns whether the handover continues. */
  private synchronized boolean step(WatchHandover running) {
    ClientCall<byte[], byte[]> to = server;
    if (ended || halfClosed || to == null) {
      return false;
    }
    WatchHandover.Step next = running.tick();
    if (next == WatchHandover.Step.REQUEST_PROGRESS) {
      to.sendMessage(WatchHandover.PROGRESS_REQUEST);
    } else if (next == WatchHandover.Step.NOTIFY) {
      client.sendMessage(running.notification());
    }
    return next == WatchHandover.Step.REQUEST_PROGRESS;
  }

  /** Ends the client's call with a status, unless it has ended or the client cancelled it. */
  private void finish(@Nullable Status status, Metadata trailers) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
    }
    if (status != null) {
      client.close(status, trailers);
    }
    gate.leave(this);
  }

  /** Receives what the server sends. */
  private final class Responses extends ClientCall.Listener<byte[]> {
    @Override
    public void onHeaders(Metadata received) {
      synchronized (ForwardedCall.this) {
        if (!ended) {
          client.sendHeaders(received);
        }
      }
    }

    @Override
    public void onMessage(byte[] message) {
      synchronized (ForwardedCall.this) {
        if (ended) {
          return;
        }
        if (handover == null || handover.receive(message)) {
          client.sendMessage(message);
        }
      }
      ClientCall<byte[], byte[]> from = server();
      if (from != null && client.isReady()) {
        from.request(1);
      }
    }

    @Override
    public void onClose(Status closed, Metadata trailers) {
      // gRPC reports the refusal of a marshaller as the cause of a cancellation.
      Status status = closed.getCode() == Status.Code.CANCELLED
              && closed.getCause() instanceof StatusRuntimeException refused
          ? refused.getStatus()
          : closed;
      boolean tooLarge = status.getCode() == Status.Code.RESOURCE_EXHAUSTED
          && String.valueOf(status.getDescription()).contains("exceeds maximum size");
      finish(
          tooLarge ? status.augmentDescription("quorate: raise --memory of the gateway") : status,
          trailers);
    }

    @Override
    public void onReady() {
      client.request(1);
    }
  }
}
