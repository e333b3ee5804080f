package io.quorate.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: the updates equal the history in revision order, without duplicates or gaps. Only large
 * revisions are divided. Progress is at least every event before it and below every event after it.
 * Method: a random history over a few keys. The parts deliver their events at different speeds, and
 * are split, also inside a revision. The model is the sorted history.
 */
class WatchMergeProperties {
  private static final int KEYS = 20;
  private static final long LAST = 60;
  private static final int EVENT_BYTES = 10;
  private static final int REVISION_EVENTS = 4;
  private static final long REVISION_BYTES = REVISION_EVENTS * EVENT_BYTES;

  @Seeds(400)
  void updatesAreTheHistory(long seed) {
    new Run(seed, /* immediate= */ false).play();
  }

  @Seeds(200)
  void theImmediateModeLosesNothingAndKeepsTheOrderOfEachKey(long seed) {
    new Run(seed, /* immediate= */ true).play();
  }

  /**
   * Parts that were created by the split of an active part are released together, like events of
   * one region.
   */
  @Test
  void partsOfASplitKeepOneOrderInTheImmediateMode() {
    WatchMerge merge = new WatchMerge(KeyRange.ALL, Position.after(0), true, REVISION_BYTES);
    Bytes m = Bytes.utf8("m");
    Bytes t = Bytes.utf8("t");
    List<WatchMerge.Part> regions = merge.replace(
        merge.parts().iterator().next(),
        List.of(KeyRange.of(Bytes.EMPTY, t), KeyRange.of(t, Bytes.EMPTY)));
    WatchMerge.Part whole = regions.get(0);
    merge.resolved(whole, 4);
    List<WatchMerge.Part> split =
        merge.replace(whole, List.of(KeyRange.of(Bytes.EMPTY, m), KeyRange.of(m, t)));
    WatchMerge.Entry left = entry(Bytes.utf8("a"), 5, 0);
    WatchMerge.Entry right = entry(Bytes.utf8("n"), 5, 1);
    WatchMerge.Entry other = entry(Bytes.utf8("z"), 9, 0);

    merge.event(split.get(1), right);
    merge.resolved(split.get(1), 5);
    merge.event(regions.get(1), other);
    merge.resolved(regions.get(1), 9);
    assertThat(merge.release(Long.MAX_VALUE))
        .as("the other region does not wait")
        .containsExactly(other);
    assertThat(merge.waitsFor(split.get(0))).isEqualTo(5);
    assertThat(merge.waitsFor(regions.get(1))).isZero();

    merge.event(split.get(0), left);
    merge.resolved(split.get(0), 6);
    assertThat(merge.release(Long.MAX_VALUE)).containsExactly(left, right);
    assertThat(merge.bufferedBytes()).isZero();
  }

  @Test
  void anEventCausesOneRequestForEachStoreHoweverManyRegionsThereAre() {
    WatchMerge merge = new WatchMerge(KeyRange.ALL, Position.after(0), false, REVISION_BYTES);
    List<WatchMerge.Part> parts = merge.replace(
        merge.parts().iterator().next(),
        IntStream.range(10_000, 20_000)
            .mapToObj(region -> KeyRange.prefix(Bytes.utf8("k" + region)))
            .toList());
    List<Frontier.Shared<WatchMerge.Part>> stores =
        List.of(new Frontier.Shared<>(), new Frontier.Shared<>(), new Frontier.Shared<>());
    for (int i = 0; i < parts.size(); i++) {
      merge.join(parts.get(i), stores.get(i % stores.size()));
    }
    stores.forEach(store -> merge.resolved(store, 1));

    WatchMerge.Entry event = entry(Bytes.utf8("k10000"), 2, 0);
    merge.event(parts.get(0), event);
    for (int responded = 0; responded < stores.size(); responded++) {
      assertThat(merge.release(Long.MAX_VALUE)).isEmpty();
      List<Long> requests = new ArrayList<>();
      merge.forEachAwaited(0, (part, revision) -> requests.add(revision));
      assertThat(requests).hasSize(stores.size() - responded).containsOnly(2L);
      merge.resolved(stores.get(responded), 2);
    }
    assertThat(merge.release(Long.MAX_VALUE)).containsExactly(event);
  }

  @Test
  void regionThatIsDownDelaysOthersOnlyForTwoTicks() {
    ProgressRequest progress = new ProgressRequest();
    progress.request(5);
    progress.delivered(9);
    assertThat(progress.poll(6)).isEmpty();
    assertThat(progress.limit()).isEqualTo(9);
    progress.tick();
    progress.tick();
    assertThat(progress.poll(6)).isEmpty();
    assertThat(progress.limit()).isEqualTo(Long.MAX_VALUE);
    assertThat(progress.poll(10)).hasValue(10);
    assertThat(progress.isPending()).isFalse();
  }

  private static WatchMerge.Entry entry(Bytes key, long revision, int sub) {
    KeyValue kv = new KeyValue(key, Bytes.EMPTY, revision, revision, 1, 0);
    return new WatchMerge.Entry(
        new WatchEvent(WatchEvent.Type.PUT, kv, Optional.empty()), sub, EVENT_BYTES);
  }

  /** One random history, delivered once. */
  private static final class Run {
    private final Random random;
    private final boolean immediate;
    private final List<WatchMerge.Entry> history = new ArrayList<>();
    private final Position start;
    private final WatchMerge merge;
    private final UpdateBatcher batcher;
    private final ProgressRequest progress = new ProgressRequest();
    private final List<WatchEvent> delivered = new ArrayList<>();
    private final List<Frontier.Shared<WatchMerge.Part>> stores =
        List.of(new Frontier.Shared<>(), new Frontier.Shared<>());
    private final Map<WatchMerge.Part, Frontier.Shared<WatchMerge.Part>> joined = new HashMap<>();
    private long reported;
    private boolean insideRevision;

    Run(long seed, boolean immediate) {
      this.random = new Random(seed);
      this.immediate = immediate;
      List<Integer> keys = new ArrayList<>(IntStream.range(0, KEYS).boxed().toList());
      for (long revision = 1; revision <= LAST; revision++) {
        Collections.shuffle(keys, random);
        int events = random.nextInt(8) == 0 ? KEYS : random.nextInt(REVISION_EVENTS + 1);
        for (int sub = 0; sub < events; sub++) {
          history.add(entry(key(keys.get(sub)), revision, sub));
        }
      }
      this.start = new Position(1L + random.nextInt((int) LAST), random.nextInt(3));
      this.merge = new WatchMerge(KeyRange.ALL, start, immediate, REVISION_BYTES);
      this.batcher = new UpdateBatcher(3, REVISION_BYTES, !immediate);
      split(merge.parts().iterator().next());
    }

    private static Bytes key(int number) {
      return Bytes.utf8(String.valueOf((char) ('a' + number)));
    }

    void play() {
      for (int step = 0; step < 100_000 && merge.frontier() < LAST; step++) {
        List<WatchMerge.Part> parts = List.copyOf(merge.parts());
        WatchMerge.Part part = parts.get(random.nextInt(parts.size()));
        int draw = random.nextInt(100);
        if (draw < 70) {
          nextEvent(part).ifPresent(event -> merge.event(part, event));
        } else if (draw < 80 && !immediate) {
          resolveOrMove(part);
        } else if (draw < 90) {
          resolve(part);
        } else if (draw < 94) {
          progress.tick();
        } else if (draw < 97 && !progress.isPending()) {
          progress.request(Math.min(LAST, merge.frontier() + 1));
        } else if (parts.size() < 8) {
          split(part);
        }
        assertThat(merge.next())
            .as("SlowestPart")
            .isEqualTo(Collections.min(
                merge.parts().stream().map(WatchMerge.Part::next).toList()));
        if (random.nextInt(4) == 0) {
          deliver();
        }
      }
      deliver();
      deliver();
      assertThat(merge.frontier()).as("Liveness").isEqualTo(LAST);
      assertThat(progress.isPending()).as("Liveness of progress").isFalse();
      assertThat(insideRevision).as("LastUpdateIsComplete").isFalse();
      List<WatchEvent> expected = before(Position.after(LAST));
      if (immediate) {
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(expected);
        Map<Bytes, Long> last = new HashMap<>();
        for (WatchEvent event : delivered) {
          assertThat(event.revision()).isGreaterThan(last.getOrDefault(event.key(), 0L));
          last.put(event.key(), event.revision());
        }
      } else {
        assertThat(delivered).isEqualTo(expected);
      }
      assertThat(merge.bufferedBytes()).isZero();
    }

    /** Returns the watched events before a position. */
    private List<WatchEvent> before(Position end) {
      return history.stream()
          .filter(one -> !one.position().isBefore(start) && one.position().isBefore(end))
          .map(WatchMerge.Entry::event)
          .toList();
    }

    private Optional<WatchMerge.Entry> nextEvent(WatchMerge.Part part) {
      return history.stream()
          .filter(one -> !one.position().isBefore(part.next())
              && part.range().contains(one.event().key()))
          .findFirst();
    }

    /** Reports a random resolved revision for which all events of the part were received. */
    private void resolve(WatchMerge.Part part) {
      long most = nextEvent(part).map(next -> next.revision() - 1).orElse(LAST);
      if (most > part.frontier()) {
        merge.resolved(part, part.frontier() + 1 + random.nextInt((int) (most - part.frontier())));
      }
    }

    /** Lets the part's store report a revision for all its parts, or moves the part. */
    private void resolveOrMove(WatchMerge.Part part) {
      Frontier.Shared<WatchMerge.Part> store = joined.get(part);
      Position before = part.next();
      if (store == null) {
        joined.put(part, stores.get(random.nextInt(stores.size())));
        merge.join(part, joined.get(part));
      } else if (random.nextInt(4) == 0) {
        joined.remove(part);
        merge.leave(part);
      } else {
        long most = joined.keySet().stream()
            .filter(one -> joined.get(one) == store)
            .mapToLong(one -> nextEvent(one).map(next -> next.revision() - 1).orElse(LAST))
            .min()
            .orElseThrow();
        long revision = Math.max(0, most - random.nextInt(3));
        merge.resolved(store, revision);
        assertThat(part.frontier()).isEqualTo(Math.max(before.revision() - 1, revision));
        return;
      }
      assertThat(part.next()).as("MovesKeepThePosition").isEqualTo(before);
    }

    private void split(WatchMerge.Part part) {
      joined.remove(part);
      Bytes middle = key(random.nextInt(KEYS));
      boolean inside =
          part.range().contains(middle) && !middle.equals(part.range().start());
      List<WatchMerge.Part> fresh = merge.replace(
          part,
          inside
              ? List.of(
                  KeyRange.of(part.range().start(), middle),
                  KeyRange.of(middle, part.range().end()))
              : List.of(part.range()));
      assertThat(merge.parts()).doesNotContain(part);
      assertThat(fresh).allMatch(one -> one.next().equals(part.next()));
    }

    private void deliver() {
      long frontier = Math.min(merge.frontier(), progress.limit());
      for (UpdateBatcher.Sized sized : batcher.divide(merge.release(progress.limit()), frontier)) {
        check(sized.update());
      }
      OptionalLong revision = progress.poll(frontier);
      if (revision.isPresent()) {
        reported = revision.getAsLong();
        assertThat(delivered)
            .as("ProgressNotBelowEvents")
            .allMatch(event -> event.revision() <= reported);
      }
    }

    private void check(WatchUpdate update) {
      assertThat(update.events())
          .as("EventsAboveProgress")
          .allMatch(event -> event.revision() > reported);
      update.events().forEach(event -> progress.delivered(event.revision()));
      delivered.addAll(update.events());
      insideRevision = update.isFragment();
      if (!immediate) {
        assertThat(delivered)
            .as("ResumesExactly")
            .isEqualTo(before(new Position(update.revision() + 1, update.nextSub())));
        assertThat(update.events().size())
            .as("BoundedUpdates")
            .isLessThanOrEqualTo(2 + REVISION_EVENTS);
      }
      if (update.isFragment()) {
        assertThat(history.stream().filter(one -> one.revision() == update.revision() + 1))
            .as("OnlyLargeRevisionsAreDivided")
            .hasSizeGreaterThan(REVISION_EVENTS);
      }
    }
  }
}
