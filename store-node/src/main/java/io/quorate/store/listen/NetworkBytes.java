package io.quorate.store.listen;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Counts the messages and the bytes on the wire for the streams of one listening port. Owner: the
 * port's {@link ListenerHost}. Runs on the transport's threads.
 */
public final class NetworkBytes extends ServerStreamTracer.Factory {
  private final Counter in;
  private final Counter out;
  private final Counter messages;

  public NetworkBytes(MeterRegistry registry, String port) {
    this.in = counter(registry, port, "in");
    this.out = counter(registry, port, "out");
    this.messages = Counter.builder("quorate.store.network.messages")
        .tags("port", port)
        .description(
            "messages in both directions of the streams that other processes opened to this port")
        .register(registry);
  }

  private static Counter counter(MeterRegistry registry, String port, String direction) {
    return Counter.builder("quorate.store.network")
        .baseUnit("bytes")
        .tags("port", port, "direction", direction)
        .description("bytes of the streams that other processes opened to this port")
        .register(registry);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new ServerStreamTracer() {
      @Override
      public void inboundMessage(int number) {
        messages.increment();
      }

      @Override
      public void outboundMessage(int number) {
        messages.increment();
      }

      @Override
      public void inboundWireSize(long bytes) {
        in.increment((double) bytes);
      }

      @Override
      public void outboundWireSize(long bytes) {
        out.increment((double) bytes);
      }
    };
  }
}
