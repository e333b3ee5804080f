package io.quorate.region.serve.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import io.quorate.region.serve.lease.LeaseTimesMessage.Source;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseTimesExchangeTest {
  private static final long SECOND = 1_000_000_000;
  private static final RegionId REGION = new RegionId(4);
  private static final Source TERM = Source.ofTerm(REGION, 6);
  private static final List<Remaining> TIMES = List.of(new Remaining(-2, 9, 300));

  private final LeaseTimesExchange former = new LeaseTimesExchange();
  private final LeaseTimesExchange next = new LeaseTimesExchange();
  private final List<Remaining> received = new ArrayList<>();

  @BeforeEach
  void connect() {
    former.connect((store, message) -> next.onStoreMessage(1, message));
    next.connect((store, message) -> former.onStoreMessage(2, message));
  }

  private void request(Source source) {
    next.request(source, List.of(new StoreId(1)), received::addAll, 0);
  }

  @Test
  void aRequestBeforeTheOfferIsRepeated() {
    request(TERM);
    former.offer(TERM, TIMES, 0);
    next.tick(SECOND);
    next.tick(2 * SECOND);
    assertThat(received).isEqualTo(TIMES);
  }

  @Test
  void onlyTheDirectSuccessorReceivesAnOffer() {
    former.offer(TERM, TIMES, 0);
    request(Source.ofTerm(REGION, 7));
    request(Source.ofMerge(REGION, 6));
    assertThat(received).isEmpty();
  }

  @Test
  void aWithdrawnOrOldOfferIsNotSent() {
    former.offer(TERM, TIMES, 0);
    assertThat(former.withdraw(TERM)).isEqualTo(TIMES);
    request(TERM);
    former.offer(TERM, TIMES, 0);
    former.tick(6 * SECOND);
    request(TERM);
    assertThat(received).isEmpty();
  }

  @Test
  void theMessageKeepsTheFormatOfFeatureLevel10() {
    assertThat(HexFormat.of().formatHex(new LeaseTimesMessage(TERM, TIMES).encode()))
        .matches("0304060001fffffffffffffffe09ac02.{8}");
  }
}
