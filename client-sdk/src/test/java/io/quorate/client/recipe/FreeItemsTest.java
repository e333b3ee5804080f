package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeResult;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the index with the keys of a queue, while pages and events overtake each other. */
class FreeItemsTest {
  @Test
  void findsTheFirstUnclaimedItem() {
    for (int seed = 0; seed < 200; seed++) {
      new Run(seed).play();
    }
  }

  private static final class Run {
    private static final int PAGE = 3;
    private static final QueueKeys QUEUE = new QueueKeys(Bytes.utf8("q/"));

    private final TreeSet<Bytes> stored = new TreeSet<>();
    private final List<WatchEvent> events = new ArrayList<>();
    private final FreeItems items = new FreeItems(QUEUE, 2);
    private final int seed;
    private @Nullable RangeResult page;

    Run(int seed) {
      this.seed = seed;
    }

    void play() {
      Random random = new Random(seed);
      for (int step = 0; step < 300; step++) {
        Bytes item = QUEUE.item(10 + random.nextInt(12), 0);
        switch (random.nextInt(11)) {
          case 0, 1 -> put(item);
          case 2 -> claim(item);
          case 3 -> delete(ItemClaim.keyOf(item));
          case 4 -> {
            delete(item);
            delete(ItemClaim.keyOf(item));
          }
          case 5 -> deliver(random.nextInt(events.size() + 1));
          case 6 -> advancePage();
          case 7 -> put(item.concat(Bytes.utf8("/" + KeyNames.id(1, 2).toUtf8())));
          case 8 -> {
            Bytes other = Bytes.utf8(random.nextBoolean() ? "q/1/c" : "q/1");
            if (!put(other)) {
              delete(other);
            }
          }
          default -> {
            Optional<Bytes> first = stored.stream().filter(this::isFree).findFirst();
            assertThat(take()).as("seed %d, step %d", seed, step).isEqualTo(first);
          }
        }
      }
    }

    private Optional<Bytes> take() {
      deliver(events.size());
      while (items.hasNext() || advancePage()) {
        Optional<Bytes> next =
            items.hasNext() ? Optional.of(items.take(1).get(0)) : Optional.empty();
        next.ifPresent(
            key -> assertThat(key.length()).isEqualTo(QUEUE.item(0, 0).length()));
        if (next.isPresent() && claim(next.get())) {
          return next;
        }
      }
      return Optional.empty();
    }

    /** Delivers the pending page, or reads one. Returns false if none is needed. */
    private boolean advancePage() {
      if (page != null) {
        items.addPage(page);
        page = null;
        return true;
      }
      if (items.needsPage()) {
        List<KeyValue> rest =
            stored.tailSet(items.beginPage()).stream().map(Run::kv).toList();
        page = new RangeResult(1, rest.stream().limit(PAGE).toList(), rest.size() > PAGE, 0);
      }
      return page != null;
    }

    private void deliver(int count) {
      items.apply(events.subList(0, count));
      events.subList(0, count).clear();
    }

    private boolean isFree(Bytes key) {
      return key.length() == QUEUE.item(0, 0).length()
          && stored.contains(key)
          && !stored.contains(ItemClaim.keyOf(key));
    }

    private boolean claim(Bytes item) {
      return isFree(item) && put(ItemClaim.keyOf(item));
    }

    private boolean put(Bytes key) {
      return stored.add(key)
          && events.add(new WatchEvent(WatchEvent.Type.PUT, kv(key), Optional.empty()));
    }

    private void delete(Bytes key) {
      if (stored.remove(key)) {
        events.add(new WatchEvent(WatchEvent.Type.DELETE, kv(key), Optional.empty()));
      }
    }

    private static KeyValue kv(Bytes key) {
      return new KeyValue(key, Bytes.EMPTY, 1, 1, 1, 0);
    }
  }
}
