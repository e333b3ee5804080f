package io.quorate.lab.requests;

import io.quorate.bench.load.DataSet;
import io.quorate.model.Bytes;
import java.util.List;
import java.util.SplittableRandom;

/** Draws the keys and values of requests uniformly. Thread-safe. */
record RandomKeys(DataSet data) {
  /** A range returns so many keys, and counts all that follow. */
  static final int RANGE_KEYS = 50;

  static final long LEASE_SECONDS = 60;

  Bytes key(SplittableRandom random) {
    return Bytes.wrap(data.key(random.nextInt(data.keys())));
  }

  List<Bytes> distinct(int count, SplittableRandom random) {
    return random
        .ints(0, data.keys())
        .distinct()
        .limit(count)
        .mapToObj(number -> Bytes.wrap(data.key(number)))
        .toList();
  }

  /** Returns a key between those of the data set, which no other request uses. */
  Bytes newKey(SplittableRandom random) {
    return key(random).concat(Bytes.utf8("/" + random.nextLong()));
  }

  Bytes value(SplittableRandom random) {
    return Bytes.wrap(data.value(0, random));
  }
}
