package io.quorate.store.relay;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.client.relay.RelayProtocol;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Joins the call of a caller with the call to its target. In each direction it reads a message only
 * when the one before has left, so a slow side slows the other one. gRPC calls each of the two
 * listeners on one thread at a time.
 */
final class ForwardedCall extends ServerCall.Listener<byte[]> {
  private final ServerCall<byte[], byte[]> caller;
  private final ClientCall<byte[], byte[]> target;
  private final Runnable onEnd;
  private final Direction requests;
  private final Direction responses;

  /** @param onEnd called once */
  ForwardedCall(
      ServerCall<byte[], byte[]> caller, ClientCall<byte[], byte[]> target, Runnable onEnd) {
    this.caller = caller;
    this.target = target;
    this.onEnd = onEnd;
    this.requests = new Direction(target::isReady, () -> caller.request(1));
    this.responses = new Direction(caller::isReady, () -> target.request(1));
  }

  ServerCall.Listener<byte[]> start(Metadata headers) {
    target.start(new TargetListener(), headers);
    target.request(1);
    caller.request(1);
    return this;
  }

  @Override
  public void onMessage(byte[] request) {
    target.sendMessage(request);
    requests.sent();
  }

  @Override
  public void onHalfClose() {
    target.halfClose();
  }

  @Override
  public void onCancel() {
    target.cancel("the caller has cancelled the relayed call", null);
  }

  @Override
  public void onReady() {
    responses.resume();
  }

  private final class TargetListener extends ClientCall.Listener<byte[]> {
    private boolean connected;

    @Override
    public void onReady() {
      reportConnected();
      requests.resume();
    }

    @Override
    public void onMessage(byte[] response) {
      reportConnected();
      caller.sendMessage(response);
      responses.sent();
    }

    private void reportConnected() {
      if (!connected) {
        connected = true;
        caller.sendHeaders(new Metadata());
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      onEnd.run();
      trailers.put(RelayProtocol.FORWARDED, "true");
      caller.close(status, trailers);
    }
  }

  /** Flow control of one direction. Thread-safe. */
  private record Direction(
      BooleanSupplier receiverIsReady, Runnable readNext, AtomicBoolean paused) {
    Direction(BooleanSupplier receiverIsReady, Runnable readNext) {
      this(receiverIsReady, readNext, new AtomicBoolean());
    }

    void sent() {
      paused.set(true);
      resume();
    }

    void resume() {
      if (receiverIsReady.getAsBoolean() && paused.compareAndSet(true, false)) {
        readNext.run();
      }
    }
  }
}
