package io.quorate.bench.load;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.ycsb.AsyncStore;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/** Sends requests for the keys of a data set to any system. Thread-safe. */
public final class KeyRequests {
  private static final int RANGE_KEYS = 100;

  private final AsyncStore store;
  private final DataSet data;
  private final ToIntFunction<SplittableRandom> draw;
  private final AtomicInteger newKeys = new AtomicInteger();
  private final AtomicLong misses = new AtomicLong();

  public KeyRequests(AsyncStore store, DataSet data, boolean zipfian) {
    this.store = store;
    this.data = data;
    this.draw = data.distribution(zipfian);
  }

  /** Puts the key with this number. */
  CompletableFuture<?> create(int number) {
    return store.put(data.key(number), data.value(number, new SplittableRandom(~number)));
  }

  /** Puts every key once, and returns the number of failures. Blocks. */
  public long createAll(LoadGenerator load) throws InterruptedException {
    return load.sendAll(data.keys(), number -> create((int) number)).errors();
  }

  public CompletableFuture<?> put(SplittableRandom random) {
    int number = draw.applyAsInt(random);
    return store.put(data.key(number), data.value(number, random));
  }

  /** Puts a key that lies between those of the data set, and that no earlier call has put. */
  public CompletableFuture<?> putNew(SplittableRandom random) {
    int number = data.keys() + newKeys.getAndIncrement();
    return store.put(data.key(number), data.value(number, random));
  }

  CompletableFuture<?> putAndAwaitEvent(SplittableRandom random) {
    int number = draw.applyAsInt(random);
    return store.putAndAwaitEvent(data.key(number), data.value(number, random));
  }

  /** Fails if the key is missing. Another system's value must also be that of the key. */
  public CompletableFuture<?> get(SplittableRandom random) {
    int number = draw.applyAsInt(random);
    return store.get(data.key(number)).thenAccept(found -> {
      if (found == null || !(store instanceof AsyncStore.Sdk || data.isValueOf(number, found))) {
        misses.incrementAndGet();
        throw new IllegalStateException(
            "key " + number + " is missing or has another value: run --op load first");
      }
    });
  }

  public CompletableFuture<?> range(SplittableRandom random) {
    return store.scan(data.key(draw.applyAsInt(random)), RANGE_KEYS);
  }

  /** Returns the number of gets since the last call that did not find their value. */
  long takeMisses() {
    return misses.getAndSet(0);
  }
}
