package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Self-signed certificates for 127.0.0.1, and connections with them. */
final class TlsSamples {
  private TlsSamples() {}

  static Path sample(String name) throws Exception {
    return Path.of(
        Objects.requireNonNull(TlsSamples.class.getResource("/tls/" + name)).toURI());
  }

  static TlsConfig.Identity identity(String name) throws Exception {
    return new TlsConfig.Identity(sample(name + ".crt"), sample(name + ".key"));
  }

  static Optional<Path> authority(String name) throws Exception {
    return Optional.of(sample(name + ".crt"));
  }

  static boolean connects(ListenerTls listener, TlsConfig client) throws Exception {
    return connects(listener, client.credentials());
  }

  static boolean connects(ListenerTls listener, ChannelCredentials client) throws Exception {
    Server server = listen(listener.credentials());
    try {
      return connects(Grpc.newChannelBuilderForAddress("127.0.0.1", server.getPort(), client)
          .build());
    } finally {
      server.shutdownNow();
    }
  }

  static Server listen(ServerCredentials credentials) throws Exception {
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    return NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0), credentials)
        .build()
        .start();
  }

  /** Returns whether the channel connects, and closes it. */
  static boolean connects(ManagedChannel channel) throws Exception {
    try {
      ConnectivityState state = channel.getState(/* requestConnection= */ true);
      while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
        CountDownLatch changed = new CountDownLatch(1);
        channel.notifyWhenStateChanged(state, changed::countDown);
        assertThat(changed.await(60, TimeUnit.SECONDS)).isTrue();
        state = channel.getState(/* requestConnection= */ false);
      }
      return state == ConnectivityState.READY;
    } finally {
      channel.shutdownNow();
    }
  }
}
