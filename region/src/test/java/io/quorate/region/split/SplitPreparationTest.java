package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Store 1 leads a region with the voters 1 to 3 and the learner 4. */
class SplitPreparationTest {

  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(1),
      KeyRange.ALL,
      new RegionEpoch(1, 1),
      LongStream.rangeClosed(1, 4)
          .mapToObj(id -> new Peer(new StoreId(id), id, id < 4 ? PeerRole.VOTER : PeerRole.LEARNER))
          .toList());

  private final Map<Long, SplitPreparationLoop> stores = new ConcurrentHashMap<>();
  private final Set<Long> flushed = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> diskResponds = new CompletableFuture<>();
  private final AtomicInteger sent = new AtomicInteger();
  private volatile int lostMessages;

  /** Starts the stores, and returns the leader's. */
  private SplitPreparationLoop withHungDisks(Long... hung) {
    LongStream.rangeClosed(1, 4)
        .forEach(id -> stores.put(
            id,
            new SplitPreparationLoop(
                new StoreId(id),
                time -> {
                  if (List.of(hung).contains(id)) {
                    diskResponds.join();
                  }
                  flushed.add(id);
                },
                (to, bytes) -> {
                  if (sent.incrementAndGet() > lostMessages) {
                    store(to.value()).onStoreMessage(id, bytes);
                  }
                })));
    return store(1);
  }

  private SplitPreparationLoop store(long id) {
    return Objects.requireNonNull(stores.get(id));
  }

  @AfterEach
  void close() {
    diskResponds.complete(true);
    stores.values().forEach(SplitPreparationLoop::close);
  }

  @Test
  void messagesHaveTheBytesOfFeatureLevel13() {
    Map.of(
            "10ac02a62b1598", new PreparationMessage(/* done= */ false, 300),
            "11ac02036a87e6", new PreparationMessage(/* done= */ true, 300))
        .forEach((hex, message) -> {
          assertThat(HexFormat.of().formatHex(message.encode())).isEqualTo(hex);
          assertThat(PreparationMessage.decode(HexFormat.of().parseHex(hex))).isEqualTo(message);
        });
  }

  @Test
  void aMajoritySufficesAndLostRequestsAreRepeated() {
    lostMessages = 3;
    assertThat(withHungDisks(3L).prepare(REGION, LONG)).isTrue();
    assertThat(flushed).contains(1L, 2L);
  }

  @Test
  void aLearnerIsNoPartOfTheMajority() {
    assertThat(withHungDisks(2L, 3L).prepare(REGION, SHORT)).isFalse();
  }

  @Test
  void theLeaderItselfMustHaveFlushed() {
    assertThat(withHungDisks(1L).prepare(REGION, SHORT)).isFalse();
    diskResponds.complete(true);
    assertThat(store(1).prepare(REGION, LONG)).isTrue();
  }
}
