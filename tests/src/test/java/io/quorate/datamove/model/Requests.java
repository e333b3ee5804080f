package io.quorate.datamove.model;

import io.quorate.client.SortOrder;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Append;
import io.quorate.datamove.model.Request.Condition;
import io.quorate.datamove.model.Request.Delete;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Step;
import io.quorate.datamove.model.Request.Update;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;

/** Draws the keys, values and requests of one client. Not thread-safe. */
final class Requests {
  /** All keys of the test. Migrations and mirrors keep their own keys outside. */
  static final KeyRange ALL = KeyRange.of(Bytes.utf8("a"), Bytes.utf8("n"));

  static final int KEYS = 60;

  /** Keys that are written once before the clients begin, in a region of their own. */
  static final KeyRange QUIET = KeyRange.of(Bytes.utf8("j/"), Bytes.utf8("k/"));

  /** Contains every range of {@link #anyRead}. */
  static final KeyRange READ = KeyRange.of(QUIET.start(), Bytes.utf8("l"));

  static final Bytes IMPORTED = Bytes.utf8("i/");
  static final Bytes LOG = Bytes.utf8("l/");

  private final Random random;
  private final Set<Feature> features;
  private final LongSupplier leases;

  /** @param leases returns a lease for a put, or 0 */
  Requests(Random random, Set<Feature> features, LongSupplier leases) {
    this.random = random;
    this.features = features;
    this.leases = leases;
  }

  /** Returns a key. Keys ascend with their numbers; some are long, some binary. */
  static Bytes key(int number) {
    Bytes plain = Bytes.utf8(String.format(Locale.ROOT, "k/%02d", number));
    return switch (number % 10) {
      case 3 -> plain.concat(Bytes.wrap(new byte[] {0, -1, 0}));
      case 7 -> plain.concat(Bytes.utf8("x".repeat(300)));
      default -> plain;
    };
  }

  static Bytes counter(int number) {
    return Bytes.utf8("c/" + number % 4);
  }

  Bytes anyKey() {
    return key(random.nextInt(KEYS));
  }

  KeyRange anyRange() {
    int from = random.nextInt(KEYS);
    return KeyRange.of(key(from), key(from + 1 + random.nextInt(30)));
  }

  static Bytes quietKey(int number) {
    return QUIET.start().concat(Bytes.utf8(String.format(Locale.ROOT, "%02d", number)));
  }

  /** Returns a read of one key, of changing keys, of quiet keys, or of both. */
  Read anyRead() {
    KeyRange range = switch (random.nextInt(6)) {
      case 0 -> KeyRange.single(anyKey());
      case 1 -> KeyRange.of(quietKey(random.nextInt(KEYS)), QUIET.end());
      case 2 -> KeyRange.of(quietKey(random.nextInt(KEYS)), anyKey());
      default -> anyRange();
    };
    return new Read(range, random.nextInt(3) * 4, anyOrder());
  }

  SortOrder anyOrder() {
    return random.nextBoolean() ? SortOrder.ASCENDING : SortOrder.DESCENDING;
  }

  Request next() {
    if (has(Feature.TRANSACTIONS, 4)) {
      Optional<Condition> condition = random.nextBoolean()
          ? Optional.of(new Condition(anyKey(), random.nextBoolean()))
          : Optional.empty();
      return new Request(condition, branch(), condition.isPresent() ? branch() : List.of());
    }
    if (has(Feature.APPENDS, 12)) {
      return Request.of(new Append(LOG, value()));
    }
    if (has(Feature.DELETIONS, 20)) {
      return Request.of(new Delete(random.nextInt(4) == 0 ? KeyRange.prefix(LOG) : anyRange()));
    }
    return Request.of(has(Feature.COUNTERS, 8) ? add() : step(random.nextInt(KEYS), 1));
  }

  /** Returns a put, or sometimes a transaction that also puts a key in the first region. */
  Request smallWrite() {
    Put put = new Put(anyKey(), value(), 0, 0);
    if (!has(Feature.TRANSACTIONS, 6)) {
      return Request.of(put);
    }
    Put other = new Put(Bytes.utf8("b/" + random.nextInt(KEYS)), value(), 0, 0);
    return new Request(Optional.empty(), List.of(other, put), List.of());
  }

  /** Returns steps on ascending parts of the keys, so that they do not overlap. */
  private List<Step> branch() {
    List<Step> steps = new ArrayList<>();
    if (has(Feature.COUNTERS, 3)) {
      steps.add(add());
    }
    for (int from = random.nextInt(KEYS / 2); from < KEYS; from += 3 + random.nextInt(KEYS / 2)) {
      steps.add(step(from, 1 + random.nextInt(3)));
    }
    if (has(Feature.APPENDS, 6)) {
      steps.add(new Append(LOG, value()));
    }
    return steps;
  }

  private Step step(int from, int keys) {
    if (random.nextInt(5) == 0) {
      return new Read(anyRange(), random.nextInt(3) * 4, anyOrder());
    }
    if (has(Feature.DELETIONS, 6)) {
      return new Delete(
          keys == 1 ? KeyRange.single(key(from)) : KeyRange.of(key(from), key(from + keys)));
    }
    if (has(Feature.TIMES_TO_LIVE, 10)) {
      return new Update(key(from), value(), 1 + random.nextInt(800));
    }
    return has(Feature.TIMES_TO_LIVE, 6)
        ? new Put(key(from), value(), 0, 1 + random.nextInt(800))
        : new Put(key(from), value(), has(Feature.LEASES, 3) ? leases.getAsLong() : 0, 0);
  }

  private Step add() {
    return new Add(counter(random.nextInt(4)), random.nextInt(2_000_000) - 1_000_000);
  }

  private Bytes value() {
    int size = has(Feature.LARGE_VALUES, 150) ? 200_000 : random.nextInt(3) * 60;
    return Bytes.utf8(Long.toHexString(random.nextLong()) + ".".repeat(size));
  }

  private boolean has(Feature feature, int oneIn) {
    return features.contains(feature) && random.nextInt(oneIn) == 0;
  }
}
