package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  private final RequestMemory memory = new RequestMemory(RequestMemory.LEAST_BYTES, Duration.ZERO);
  private final ConnectionLimit limit = new ConnectionLimit(64);
  private final List<EmbeddedChannel> channels = new ArrayList<>();

  private Optional<ConnectionAccount> connect(int port) {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    channels.add(channel);
    return Optional.of(new ConnectionAccount(limit, channel, memory.of(port)))
        .filter(ConnectionAccount::admit);
  }

  private long untilRefused(BooleanSupplier attempt) {
    return Stream.generate(attempt::getAsBoolean)
        .takeWhile(accepted -> accepted)
        .limit(1000)
        .count();
  }

  @Test
  void oneAddressLeavesConnectionsForOthers() {
    ConnectionLimit limit = new ConnectionLimit(4);
    assertThat(Stream.of("a", "a", "a", "a", "b", "c").map(limit::tryOpen))
        .containsExactly(true, true, true, false, true, false);
    limit.closed("a");
    assertThat(limit.tryOpen("c")).isTrue();
  }

  @Test
  void tenantsOnTheirOwnPortsAndOnTheSharedOneLeaveTheReserve() {
    assertThat(untilRefused(() -> connect(1).isPresent())).isEqualTo(45);
    assertThat(untilRefused(
            () -> connect(0).filter(one -> one.tryAddCall() && one.assignTo(2)).isPresent()))
        .isEqualTo(11);
    assertThat(untilRefused(() -> connect(3).isPresent())).isEqualTo(3);
    assertThat(untilRefused(() -> connect(4).isPresent())).isZero();
    assertThat(memory.of(2).pool(State.OPEN_CALLS).used())
        .isEqualTo(memory.pool(State.OPEN_CALLS).used())
        .isPositive();

    assertThat(
            untilRefused(() -> connect(0).filter(ConnectionAccount::tryAddCall).isPresent()))
        .isEqualTo(5);

    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertThat(memory.state().used()).isZero();
    assertThat(untilRefused(() -> connect(4).isPresent())).isEqualTo(45);
  }

  @Test
  void connectionsWithoutACallGiveWayToNewOnes() {
    assertThat(connect(0).orElseThrow().tryAddCall()).isTrue();

    assertThat(untilRefused(() -> connect(0).isPresent())).isEqualTo(1000);

    assertThat(channels)
        .filteredOn(EmbeddedChannel::isOpen)
        .hasSize(48)
        .contains(channels.get(0), channels.get(1000));
  }
}
