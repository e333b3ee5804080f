package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the key-value calls that exceed their connection's {@link CallWindow} as frames, before
 * gRPC sees them. A call that its client gives up here costs almost nothing, so a retry storm
 * leaves the event loop to other connections and to keep-alives. The newest call starts first,
 * since it has the most time left. Owned by its connection and confined to its event loop.
 */
final class CallBacklog extends Http2FrameListenerDecorator {
  private static final AsciiString KEY_VALUE = AsciiString.cached("/etcdserverpb.KV/");

  /**
   * A held call takes less memory than {@link OpenCallLimit} has charged for it. A larger one
   * starts.
   */
  private static final int BODY_BYTES_MAX = 2 << 10;

  /** A call starts after this time, whatever the window is. */
  private static final long WAIT_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private static final byte[] NO_BYTES = {};

  /** The frames of a call that waits, or the start of one that runs. */
  private static final class Call {
    final Http2Stream stream;
    final Http2Headers headers;
    long sinceNanos = System.nanoTime();
    byte[] body = NO_BYTES;
    boolean complete;
    boolean running;

    Call(Http2Stream stream, Http2Headers headers) {
      this.stream = stream;
      this.headers = headers;
    }

    /** gRPC reports a failure without a response in one block of headers. */
    boolean hasSucceeded() {
      return stream.isTrailersSent();
    }
  }

  private final Http2ConnectionHandler grpc;
  private final Http2Connection.PropertyKey key;
  private final CallWindow window = new CallWindow();
  private final SequencedSet<Call> held = new LinkedHashSet<>();
  private @Nullable ChannelHandlerContext context;
  private boolean draining;
  private boolean timed;

  private CallBacklog(Http2ConnectionHandler grpc) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.key = grpc.connection().newKey();
  }

  static void install(Http2ConnectionHandler grpc) {
    CallBacklog backlog = new CallBacklog(grpc);
    grpc.decoder().frameListener(backlog);
    grpc.connection().addListener(new Http2ConnectionAdapter() {
      @Override
      public void onStreamClosed(Http2Stream stream) {
        Call call = stream.getProperty(backlog.key);
        if (call != null) {
          backlog.onClosed(call);
        }
      }
    });
  }

  private @Nullable Call callOf(int id) {
    Http2Stream stream = grpc.connection().stream(id);
    return stream == null ? null : stream.getProperty(key);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    context = ctx;
    Call known = callOf(id);
    if (known == null
        && !last
        && AsciiString.regionMatches(headers.path(), false, 0, KEY_VALUE, 0, KEY_VALUE.length())) {
      Call call = new Call(grpc.connection().stream(id), headers);
      call.stream.setProperty(key, call);
      if (window.isOpen()) {
        start(ctx, call);
      } else {
        held.add(call);
        startTimer(ctx);
      }
      return;
    }
    if (known != null && !known.running) {
      start(ctx, known);
    }
    super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
  }

  @Override
  public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    Call call = held.isEmpty() ? null : callOf(id);
    if (call != null && !call.running) {
      if (call.body.length + data.readableBytes() <= BODY_BYTES_MAX) {
        int before = call.body.length;
        call.body = Arrays.copyOf(call.body, before + data.readableBytes());
        data.readBytes(call.body, before, data.readableBytes());
        call.complete = last;
        // gRPC returns the other bytes to the flow control when it has read them.
        return padding;
      }
      start(ctx, call);
    }
    return super.onDataRead(ctx, id, data, padding, last);
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext ctx, int id, long error) throws Http2Exception {
    Call call = callOf(id);
    if (call == null || call.running) {
      super.onRstStreamRead(ctx, id, error);
    }
  }

  private void start(ChannelHandlerContext ctx, Call call) throws Http2Exception {
    held.remove(call);
    call.running = true;
    call.sinceNanos = System.nanoTime();
    window.onStarted();
    int id = call.stream.id();
    listener.onHeadersRead(
        ctx, id, call.headers, 0, Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT, false, 0, false);
    if ((call.body.length > 0 || call.complete) && grpc.connection().stream(id) != null) {
      var _ = listener.onDataRead(ctx, id, Unpooled.wrappedBuffer(call.body), 0, call.complete);
    }
  }

  private void onClosed(Call call) {
    if (!call.running) {
      held.remove(call);
      return;
    }
    window.onEnded(call.hasSucceeded(), System.nanoTime() - call.sinceNanos);
    ChannelHandlerContext ctx = context;
    if (ctx != null && !held.isEmpty() && window.isOpen() && !draining) {
      // Netty may be iterating over its streams.
      draining = true;
      ctx.executor().execute(() -> {
        draining = false;
        drain(ctx);
      });
    }
  }

  private void startTimer(ChannelHandlerContext ctx) {
    if (!timed && !held.isEmpty()) {
      timed = true;
      Futures.schedule(
          ctx.executor(),
          () -> {
            timed = false;
            drain(ctx);
            startTimer(ctx);
          },
          1,
          TimeUnit.SECONDS);
    }
  }

  private void drain(ChannelHandlerContext ctx) {
    try {
      while (!held.isEmpty() && System.nanoTime() - held.getFirst().sinceNanos >= WAIT_NANOS_MAX) {
        start(ctx, held.getFirst());
      }
      while (!held.isEmpty() && window.isOpen()) {
        start(ctx, held.getLast());
      }
    } catch (Http2Exception e) {
      grpc.onError(ctx, /* outbound= */ false, e);
    }
    grpc.flush(ctx);
  }
}
