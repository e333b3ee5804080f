package io.quorate.client.typed;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ForwardingClient;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestOptions;
import io.quorate.client.sim.SimCluster;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pages, their tokens, and scans in transactions, over two regions of a fake cluster. */
class ScanTest {
  private static final Scan<String> UP = Scan.range("b", "i").withLimit(2);
  private static final Scan<String> DOWN = UP.descending();

  private final SimCluster cluster = new SimCluster(3, "v/e");
  private final QuorateClient client = QuorateClient.open(cluster.config(Duration.ofSeconds(30)));
  private final TypedView<String, String> view = view(client);

  @BeforeEach
  void fill() {
    "abcdefghi".chars().forEach(letter -> view.put(Character.toString(letter), "v"));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private static TypedView<String, String> view(KvClient client) {
    return TypedView.of(client, utf8("v/"), Codecs.STRING, Codecs.STRING);
  }

  private static String keys(List<Entry<String, String>> entries) {
    return entries.stream().map(Entry::key).collect(Collectors.joining());
  }

  private String token(Scan<String> scan) {
    return view.page(scan).nextToken().orElseThrow();
  }

  private long requests() {
    return LongStream.rangeClosed(1, 3)
        .map(id -> cluster.store(id).seen().size())
        .sum();
  }

  @Test
  void aPageWithinTheFirstRegionNeedsNoOther() {
    long before = requests();
    assertThat(keys(view.page(UP).entries())).isEqualTo("bc");
    assertThat(keys(view.page(DOWN).entries())).isEqualTo("hg");
    assertThat(requests() - before).isEqualTo(2);
    cluster.loseLeader("v/e");
    assertThat(view.page(UP).next()).isPresent();
  }

  @Test
  void anotherClientContinuesAtTheRevisionOfTheToken() {
    String up = token(UP);
    String down = token(DOWN);
    view.delete("d");
    cluster.split("v/g");
    assertThat(pagesAfter(UP, up)).containsExactly("de", "fg", "h");
    assertThat(pagesAfter(DOWN, down)).containsExactly("fe", "dc", "b");
    assertThat(keys(view.page(UP.after(up)).entries())).isEqualTo("ef");
  }

  private List<String> pagesAfter(Scan<String> scan, String first) {
    List<String> pages = new ArrayList<>();
    try (QuorateClient other = QuorateClient.open(client.config())) {
      Optional<String> token = Optional.of(first);
      while (token.isPresent()) {
        assertThat(token.get()).matches("[\\w-]+");
        Page<String, String> page = view(other).page(scan.after(token.get()).atTokenRevision());
        pages.add(keys(page.entries()));
        token = page.nextToken();
      }
    }
    return pages;
  }

  @Test
  void theTokenOfTheFirstEntryLeadsBack() {
    Page<String, String> second = view.page(UP.after(token(UP)));
    String back = second.tokenAt(second.entries().get(0));
    assertThat(pagesAfter(DOWN, back)).containsExactly("cb");
    assertThat(keys(view.page(UP.after(back).descending()).entries())).isEqualTo("cb");
  }

  @Test
  void aForgedTokenCannotLeaveTheRange() {
    long now = cluster.keyspace().revision();
    for (String key : List.of("", "u", "v/", "v/a", "v/i", "w")) {
      String forged = new PageToken(now, utf8(key)).encode();
      for (Scan<String> scan : List.of(UP, DOWN)) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> view.page(scan.after(forged)))
            .withMessageContaining("outside the range");
      }
    }
    // As the end of a range, the empty key would mean all keys.
    String empty = new PageToken(now, Bytes.EMPTY).encode();
    assertThat(TypedView.strings(client)
            .page(Scan.<String>all().descending().after(empty))
            .entries())
        .isEmpty();
  }

  @Test
  void textThatIsNoTokenIsRefused() {
    String token = token(UP);
    List<String> texts = new ArrayList<>(List.of(
        "<script>",
        new PageToken(0, utf8("v/c")).encode(),
        new PageToken(-1, utf8("v/c")).encode(),
        new PageToken(1, utf8("v/c".repeat(1 << 20))).encode()));
    for (int i = 0; i < token.length(); i++) {
      texts.add(token.substring(0, i));
      texts.add(
          token.substring(0, i) + (token.charAt(i) == 'A' ? '_' : 'A') + token.substring(i + 1));
    }
    texts.forEach(text -> assertThatIllegalArgumentException()
        .isThrownBy(() -> UP.after(text))
        .withMessageStartingWith("the page token"));
  }

  @Test
  void anUnreadableRevisionIsExplained() {
    Scan<String> second = UP.after(token(UP)).atTokenRevision();
    assertThatThrownBy(
            () -> refusing(RefusalCode.COMPACTED).async().page(second).join())
        .cause()
        .hasMessageContaining("has expired")
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused)
                .returns(RefusalCode.COMPACTED, RefusedException::code)
                .returns(99L, RefusedException::compacted));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> refusing(RefusalCode.FUTURE_REVISION).page(second));
  }

  private TypedView<String, String> refusing(RefusalCode code) {
    return view(new ForwardingClient(client) {
      @Override
      public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
        return CompletableFuture.failedFuture(new RefusedException(code, "refused", 99));
      }
    });
  }

  @Test
  void aLimitInATransactionAppliesAfterItsOwnWrites() {
    assertThat(view.transact(tx -> {
              tx.delete("b");
              tx.delete("h");
              tx.put("c2", "v");
              return List.of(
                  keys(tx.range("b", "i", 3)), keys(tx.startingWith("c", 1)), keys(tx.scan(DOWN)));
            })
            .value())
        .containsExactly("cc2d", "c", "gf");
  }

  @Test
  void aTransactionConflictsOnlyUpToTheKeyBeyondItsLimit() {
    assertThat(attemptsBesidePut(UP, "e")).isEqualTo(1);
    assertThat(attemptsBesidePut(UP, "d")).isEqualTo(2);
    assertThat(attemptsBesidePut(UP, "b2")).isEqualTo(2);
    assertThat(attemptsBesidePut(DOWN, "e")).isEqualTo(1);
    assertThat(attemptsBesidePut(DOWN, "f")).isEqualTo(2);
    assertThat(attemptsBesidePut(DOWN, "h2")).isEqualTo(2);
    assertThat(attemptsBesidePut(UP.withLimit(20), "h3")).isEqualTo(2);
  }

  private int attemptsBesidePut(Scan<String> scan, String key) {
    AtomicInteger attempts = new AtomicInteger();
    return view.transact(tx -> {
          tx.put("z", keys(tx.scan(scan)));
          if (attempts.incrementAndGet() == 1) {
            view.put(key, "changed");
          }
          return attempts.get();
        })
        .value();
  }
}
