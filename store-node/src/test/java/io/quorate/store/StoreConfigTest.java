package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.transport.Endpoint;
import io.quorate.model.HostPort;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.split.SplitLimits;
import io.quorate.store.StoreConfig.RaftTimings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreConfigTest {
  private static final List<Endpoint> PD = List.of(new Endpoint("127.0.0.1", 2381));

  @Test
  void defaultsArePinned() {
    assertThat(StoreConfig.defaults(StoreAddresses.loopback(), PD, Path.of("d")))
        .isEqualTo(new StoreConfig(
            StoreAddresses.loopback(),
            PD,
            Path.of("d"),
            Map.of(),
            Duration.ofSeconds(60),
            Duration.ofSeconds(10),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            Duration.ofSeconds(3),
            new RaftTimings(Duration.ofSeconds(1), Duration.ofMillis(200)),
            67_108_864,
            new StoreLimits(1_572_864, 16_777_216, 16_384, 67_108_864, 1_048_576, 16_777_216),
            StoreSecurity.plaintext(),
            new SplitConfig(
                new SplitLimits(100_663_296, 960_000, 20_000, 31_457_280, 1L << 30, 10L << 30),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                20_000_000,
                Duration.ofSeconds(10)),
            new MoveLimits(
                1_000,
                Duration.ofSeconds(10),
                Duration.ofSeconds(1),
                Duration.ofMillis(400),
                1_024,
                3),
            Optional.empty()));
  }

  @Test
  void invalidInputIsRefusedWithAClearMessage() {
    assertThatThrownBy(
            () -> StoreConfig.defaults(StoreAddresses.loopback(), List.of(), Path.of("d")))
        .hasMessageContaining("--pd HOST:PORT");
    assertThatThrownBy(() -> new RaftTimings(Duration.ofSeconds(1), Duration.ofMillis(400)))
        .hasMessageContaining("at most a third");
    assertThatThrownBy(() -> StoreLimits.defaults().withStreamRequests(0))
        .isInstanceOf(IllegalArgumentException.class);
    StoreConfig fine =
        StoreConfig.defaults(StoreAddresses.loopback(), Endpoint.parseList("pd:1"), Path.of("d"));
    assertThat(fine.withWatchProgress(Duration.ofSeconds(5)).watchProgress())
        .isEqualTo(Duration.ofSeconds(5));
    assertThatThrownBy(() -> fine.withWatchProgress(Duration.ZERO))
        .hasMessageContaining("--watch-progress");
  }

  @Test
  void wildcardNeedsAnAdvertisedAddress() {
    HostPort all = HostPort.parse("0.0.0.0:2379");
    HostPort peer = HostPort.parse("10.0.0.1:2380");
    assertThatThrownBy(() -> StoreAddresses.of(all, peer)).hasMessageContaining("--advertise");
    StoreAddresses advertised =
        new StoreAddresses(all, peer, Optional.of(HostPort.parse("db1:2379")), Optional.empty());
    assertThatThrownBy(() -> StoreAddresses.of(peer, HostPort.parse("[::0]:2380")))
        .hasMessageContaining("--peer-advertise");
    assertThatThrownBy(
            () -> new StoreAddresses(peer, peer.withPort(1), Optional.of(all), Optional.empty()))
        .hasMessageContaining("--advertise to an address");
    assertThat(advertised.announcedClient(2379)).hasToString("db1:2379");
    assertThat(advertised.announcedPeer(2380)).hasToString("10.0.0.1:2380");
  }

  @Test
  void bothListenersCannotShareAPort() {
    HostPort one = HostPort.parse("127.0.0.1:2379");
    assertThatThrownBy(() -> StoreAddresses.of(one, one)).hasMessageContaining("different ports");
  }

  @Test
  void addressesAreReadAsPeopleWriteThem() {
    assertThat(HostPort.parse("[::1]:80"))
        .isEqualTo(new HostPort("::1", 80))
        .hasToString("[::1]:80");
    for (String wrong : List.of("", "host", ":80", "host:", "host:x", "host:70000")) {
      assertThatThrownBy(() -> HostPort.parse(wrong)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
