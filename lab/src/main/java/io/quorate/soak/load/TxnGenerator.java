package io.quorate.soak.load;

import io.quorate.client.BlockingClient;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.history.SeenTxn.Append;
import io.quorate.history.SeenTxn.Read;
import io.quorate.history.SeenTxn.Step;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Generates random transactions: appends to lists and reads of lists, transfers between accounts,
 * and changes of duty. Owned by a round and used by its threads. Each body belongs to one thread.
 */
final class TxnGenerator {
  static final long BALANCE = 100;

  /**
   * Average number of appends per list before all threads continue with empty lists. This keeps the
   * reads short.
   */
  private static final int LIST_LENGTH = 12;

  private static final int STEPS_MAX = 4;
  private static final int HOT_SLOTS = 4;
  private static final double HOT = 0.1;
  private static final double READ_AGAIN = 0.3;

  private final TxnKeys keys;
  private final long round;
  private final AtomicLong nextValue;
  private final AtomicLong appended = new AtomicLong();

  TxnGenerator(TxnKeys keys, long round, AtomicLong nextValue) {
    this.keys = keys;
    this.round = round;
    this.nextValue = nextValue;
  }

  /**
   * Body of a transaction, which records its reads and appends. It may run again after a conflict,
   * and then starts from the beginning.
   */
  interface Body {
    void run(BlockingTransaction tx, List<Step> steps);
  }

  /** Thrown if a transaction reads a state that must not exist. */
  static final class WrongState extends RuntimeException {
    WrongState(String what) {
      super(what);
    }
  }

  long round() {
    return round;
  }

  /** Returns the generation of the lists that are currently filled. */
  long generation() {
    return appended.get() / ((long) LIST_LENGTH * keys.slots());
  }

  private int slot(SplittableRandom random) {
    return random.nextDouble() < HOT
        ? random.nextInt(Math.min(HOT_SLOTS, keys.slots()))
        : random.nextInt(keys.slots());
  }

  /**
   * Creates a transaction that reads and appends to up to four lists. A quarter of the transactions
   * only read. Some read a list again after the append.
   */
  Body lists(SplittableRandom random) {
    int count = 1 + random.nextInt(STEPS_MAX);
    boolean readOnly = random.nextInt(4) == 0;
    int[] slots = new int[count];
    boolean[] writes = new boolean[count];
    boolean[] again = new boolean[count];
    for (int i = 0; i < count; i++) {
      slots[i] = slot(random);
      writes[i] = !readOnly && random.nextBoolean();
      again[i] = random.nextDouble() < READ_AGAIN;
    }
    return (tx, steps) -> {
      for (int i = 0; i < count; i++) {
        String key = keys.list(round, generation(), slots[i]);
        List<Long> values = read(tx, key, steps);
        if (writes[i]) {
          append(tx, key, values, steps);
        }
        if (again[i]) {
          read(tx, key, steps);
        }
      }
    };
  }

  /**
   * Creates a transaction that reads neighbouring lists of two regions as ranges, including lists
   * that do not exist yet, and appends to another list.
   */
  Body ranges(SplittableRandom random) {
    int first = random.nextInt(keys.regions());
    int second = random.nextInt(keys.regions());
    int shelf = random.nextInt(TxnKeys.SHELVES);
    int slot = slot(random);
    return (tx, steps) -> {
      long generation = generation();
      for (int region : new int[] {first, second}) {
        List<KeyValue> found = tx.range(keys.shelf(round, generation, region, shelf));
        for (String list : keys.namesOnShelf(round, generation, region, shelf)) {
          steps.add(new Read(
              list,
              values(found.stream().filter(kv -> kv.key().toUtf8().equals(list)).findFirst())));
        }
      }
      String key = keys.list(round, generation, slot);
      append(tx, key, read(tx, key, steps), steps);
    };
  }

  private static List<Long> read(BlockingTransaction tx, String key, List<Step> steps) {
    List<Long> values = values(tx.get(Bytes.utf8(key)));
    steps.add(new Read(key, values));
    return values;
  }

  private void append(BlockingTransaction tx, String key, List<Long> to, List<Step> steps) {
    long value = nextValue.getAndIncrement();
    tx.put(Bytes.utf8(key), text(to, value));
    appended.incrementAndGet();
    steps.add(new Append(key, value));
  }

  /**
   * Compare-and-swap transaction like in etcd. It appends to two lists if neither has changed since
   * it was read, and otherwise reads both.
   */
  final class Swap {
    private final String one;
    private final String other;

    private Swap(String one, String other) {
      this.one = one;
      this.other = other;
    }

    void run(BlockingClient client, List<Step> steps) {
      Bytes first = Bytes.utf8(one);
      Bytes second = Bytes.utf8(other);
      Optional<KeyValue> seen = client.get(first);
      Optional<KeyValue> seenToo = client.get(second);
      long value = nextValue.getAndIncrement();
      long valueToo = nextValue.getAndIncrement();
      // Record the steps before the commit, so that they are also recorded if the outcome remains
      // unknown.
      steps.add(new Read(one, values(seen)));
      steps.add(new Read(other, values(seenToo)));
      steps.add(new Append(one, value));
      steps.add(new Append(other, valueToo));
      TxnResult result = client
          .txn()
          .when(unchanged(first, seen), unchanged(second, seenToo))
          .then(
              TxnOp.put(first, text(values(seen), value)),
              TxnOp.put(second, text(values(seenToo), valueToo)))
          .otherwise(TxnOp.get(first), TxnOp.get(second))
          .commit();
      if (result.succeeded()) {
        appended.addAndGet(2);
        return;
      }
      steps.clear();
      steps.add(new Read(one, values(result.range(0).kvs().stream().findFirst())));
      steps.add(new Read(other, values(result.range(1).kvs().stream().findFirst())));
    }

    private static Compare unchanged(Bytes key, Optional<KeyValue> seen) {
      return Compare.modRevision(
          key, Compare.Relation.EQUAL, seen.map(KeyValue::modRevision).orElse(0L));
    }
  }

  Swap swap(SplittableRandom random) {
    int one = slot(random);
    int other = (one + 1 + random.nextInt(keys.slots() - 1)) % keys.slots();
    long generation = generation();
    return new Swap(keys.list(round, generation, one), keys.list(round, generation, other));
  }

  /** Creates a transfer between two accounts, which are mostly in different regions. */
  Body transfer(SplittableRandom random) {
    int from = random.nextInt(keys.accounts());
    int to = (from + 1 + random.nextInt(keys.accounts() - 1)) % keys.accounts();
    long amount = random.nextLong(1, 21);
    return (tx, steps) -> {
      long has = number(tx.get(keys.account(from)));
      long gets = number(tx.get(keys.account(to)));
      long moved = Math.min(amount, has);
      tx.put(keys.account(from), Bytes.utf8(Long.toString(has - moved)));
      tx.put(keys.account(to), Bytes.utf8(Long.toString(gets + moved)));
    };
  }

  /**
   * Creates a change of duty. If the member is on duty, it leaves only if the other one is on duty
   * too. Otherwise it goes on duty. The transaction reads both keys and writes one.
   */
  Body duty(SplittableRandom random) {
    int pair = random.nextInt(TxnKeys.PAIRS);
    boolean first = random.nextBoolean();
    return (tx, steps) -> {
      long own = number(tx.get(keys.duty(pair, first)));
      long other = number(tx.get(keys.duty(pair, !first)));
      if (own == 0) {
        tx.put(keys.duty(pair, first), Bytes.utf8("1"));
      } else if (other == 1) {
        tx.put(keys.duty(pair, first), Bytes.utf8("0"));
      }
    };
  }

  /**
   * Writes the initial values of all accounts and duties that do not exist yet. Reads ranges, since
   * a get for each key takes minutes while threads are paused.
   */
  void beginWith(BlockingTransaction tx) {
    Set<Bytes> existing = new HashSet<>();
    for (int region = 0; region < keys.regions(); region++) {
      tx.range(keys.numbers(region)).forEach(kv -> existing.add(kv.key()));
    }
    for (int account = 0; account < keys.accounts(); account++) {
      if (!existing.contains(keys.account(account))) {
        tx.put(keys.account(account), Bytes.utf8(Long.toString(BALANCE)));
      }
    }
    for (int pair = 0; pair < TxnKeys.PAIRS; pair++) {
      for (boolean first : new boolean[] {true, false}) {
        if (!existing.contains(keys.duty(pair, first))) {
          tx.put(keys.duty(pair, first), Bytes.utf8("1"));
        }
      }
    }
  }

  static List<Long> values(Optional<KeyValue> list) {
    return list.map(kv ->
            Arrays.stream(kv.value().toUtf8().split(",")).map(Long::parseLong).toList())
        .orElse(List.of());
  }

  private static Bytes text(List<Long> values, long more) {
    List<Long> all = new ArrayList<>(values);
    all.add(more);
    return Bytes.utf8(all.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private static long number(Optional<KeyValue> value) {
    return Long.parseLong(value
        .orElseThrow(() -> new WrongState("a key that is never deleted does not exist"))
        .value()
        .toUtf8());
  }
}
