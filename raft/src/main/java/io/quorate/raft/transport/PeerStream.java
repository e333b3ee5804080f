package io.quorate.raft.transport;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftTransportGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream from this store to another one. It connects on demand, sends the handshake, and
 * reconnects with increasing delays. Thread-safe. The listener is called on gRPC's threads without
 * the lock.
 */
final class PeerStream {
  /** Receives the frames and the end of the stream. */
  interface Listener {
    void frame(RaftFrame frame);

    /** The stream ended or could not be opened. All pending calls are lost. */
    void lost(String reason);

    void connected();

    /** A connection attempt failed. */
    void unreachable();
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeerStream.class);
  /** Bytes that gRPC buffers before the stream is no longer ready. */
  private static final int READY_BYTES = 1 << 20;

  private final long store;
  private final StoreIdentity self;
  private final TransportConfig config;
  private final PeerAddresses addresses;
  private final ChannelFactory channels;
  private final OutboundBuffer outboundBuffer;
  private final Listener listener;

  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Connection current;
  private int failures;
  private long retryAtNanos = System.nanoTime();
  private boolean closed;
  /** Whether {@link #current} is connected. Read without the lock, because every call checks it. */
  private volatile boolean usable;

  private volatile boolean sendsHeartbeats;
  private volatile long connectedAtNanos;

  // How the last connection ended.
  private volatile boolean wasOpen;
  private volatile boolean wasRefused;

  PeerStream(
      long store,
      StoreIdentity self,
      TransportConfig config,
      PeerAddresses addresses,
      ChannelFactory channels,
      OutboundBuffer outboundBuffer,
      Listener listener) {
    this.store = store;
    this.self = self;
    this.config = config;
    this.addresses = addresses;
    this.channels = channels;
    this.outboundBuffer = outboundBuffer;
    this.listener = listener;
  }

  /** Names both ends for the log. */
  private String ends() {
    return "%1$s=%2$s to_%1$s=%3$s".formatted(addresses.kind(), self.storeId(), store);
  }

  /**
   * Connects unless a connection exists or a retry delay is running. Returns whether messages can
   * be queued now.
   */
  boolean ensure() {
    if (usable) {
      return true;
    }
    Connection opened;
    lock.lock();
    try {
      if (current != null) {
        return true;
      }
      if (closed || System.nanoTime() - retryAtNanos < 0) {
        return false;
      }
      Optional<String> address = addresses.address(store);
      if (address.isEmpty()) {
        pause();
        return false;
      }
      opened = new Connection(address.get());
      current = opened;
      usable = true;
    } finally {
      lock.unlock();
    }
    // The caller may be handling a request. In its gRPC context, this stream and the next attempt
    // would be cancelled with the request: the other store would appear to be down.
    Context.ROOT.run(opened::start);
    return true;
  }

  /** Returns whether a connection exists or is being opened. */
  boolean isUsable() {
    return usable;
  }

  /**
   * Returns whether the stream has been open for so long, and the other store's build sends store
   * heartbeats.
   */
  boolean expectsHeartbeats(Duration openFor) {
    return sendsHeartbeats && System.nanoTime() - connectedAtNanos >= openFor.toNanos();
  }

  /** Ends the delay before the next connection attempt. */
  void skipDelay() {
    lock.lock();
    try {
      retryAtNanos = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /** Closes the connection as if it had failed. */
  void reset(String reason) {
    Connection had;
    lock.lock();
    try {
      had = current;
    } finally {
      lock.unlock();
    }
    if (had != null) {
      had.end(reason);
    }
  }

  void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    reset("transport closed");
  }

  private void pause() {
    long pause = failures == 0
        ? 0
        : Math.min(
            config.lastReconnect().toNanos(),
            config.firstReconnect().toNanos() << Math.min(failures - 1, 10));
    failures++;
    retryAtNanos = System.nanoTime() + pause;
  }

  /** A connection attempt and, if it succeeds, the resulting stream. */
  private final class Connection
      implements ClientResponseObserver<RaftFrame, RaftFrame>, OutboundBuffer.Stream {
    private final String address;
    private final ManagedChannel channel;
    private @Nullable ClientCallStreamObserver<RaftFrame> requests;
    private volatile boolean open;

    Connection(String address) {
      this.address = address;
      this.channel = channels.open(address);
    }

    void start() {
      // The callbacks only pass frames on, so they may run on the event loop.
      RaftTransportGrpc.newStub(channel)
          .withExecutor(Runnable::run)
          .withOnReadyThreshold(READY_BYTES)
          .withMaxInboundMessageSize(Integer.MAX_VALUE)
          .exchange(this);
      ClientCallStreamObserver<RaftFrame> stream = requests;
      if (stream != null) {
        try {
          stream.onNext(Handshake.to(store, addresses.incarnation(store), self, addresses));
        } catch (IllegalStateException cancelled) {
          // The other store disconnected while the stream was being opened.
          end("cancelled while opening");
        }
      }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<RaftFrame> stream) {
      requests = stream;
      stream.setOnReadyHandler(outboundBuffer::flush);
    }

    @Override
    public void onNext(RaftFrame frame) {
      if (open) {
        listener.frame(frame);
        return;
      }
      Optional<String> mismatch = Handshake.mismatch(frame, self, store, addresses);
      if (mismatch.isPresent()) {
        end(mismatch.get());
        return;
      }
      open = true;
      lock.lock();
      try {
        if (current != this) {
          return;
        }
        failures = 0;
        connectedAtNanos = System.nanoTime();
        sendsHeartbeats = frame.getStoreHeartbeat();
        outboundBuffer.attach(this, Loops.ofThisThread());
      } finally {
        lock.unlock();
      }
      listener.connected();
      LOG.info("connected to {}: {} address={}", addresses.kind(), ends(), address);
    }

    @Override
    public void onError(Throwable failure) {
      Status status = Status.fromThrowable(failure);
      String message = status.getDescription();
      end(
          message == null ? status.getCode().name() : status.getCode() + ": " + message,
          /* refused= */ status.getCode() == Status.Code.UNAUTHENTICATED);
    }

    @Override
    public void onCompleted() {
      end("closed by the other " + addresses.kind());
    }

    @Override
    public boolean isReady() {
      ClientCallStreamObserver<RaftFrame> stream = requests;
      return stream != null && stream.isReady();
    }

    @Override
    public void send(RaftFrame frame) {
      ClientCallStreamObserver<RaftFrame> stream = requests;
      if (stream != null) {
        stream.onNext(frame);
      }
    }

    void end(String reason) {
      end(reason, /* refused= */ false);
    }

    /** @param refused whether the other side has refused the cluster key */
    private void end(String reason, boolean refused) {
      boolean stopping;
      lock.lock();
      try {
        if (current != this) {
          return;
        }
        current = null;
        usable = false;
        sendsHeartbeats = false;
        // Under the lock: otherwise the end of this connection could detach the queue of the next
        // one.
        outboundBuffer.detach();
        stopping = closed;
        pause();
      } finally {
        lock.unlock();
      }
      channel.shutdownNow();
      // Warn once if the reconnection fails, too, and once if the cluster key is refused.
      boolean warns = !open && (wasOpen || (refused && !wasRefused));
      wasOpen = open;
      wasRefused = refused;
      if (!stopping && warns) {
        LOG.warn(
            "{} is unreachable: {} address={} cause={}", addresses.kind(), ends(), address, reason);
      } else if (!stopping && (open || failures <= 2)) {
        LOG.info(
            "connection to {} failed: {} address={} cause={}",
            addresses.kind(),
            ends(),
            address,
            reason);
      }
      listener.lost(addresses.kind() + " " + store + ": " + reason);
      if (stopping) {
        return;
      }
      if (open) {
        // Reconnect immediately to distinguish a lost connection from a stopped store.
        ensure();
      } else {
        listener.unreachable();
      }
    }
  }
}
