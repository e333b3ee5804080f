package io.quorate.region.command.codec;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.region.command.Append;
import io.quorate.region.command.BelowCompacted;
import io.quorate.region.command.Command;
import io.quorate.region.command.Compare;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Erase;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Import;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Read;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.command.Restore;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.Txn;
import io.quorate.region.command.Update;
import io.quorate.region.command.lease.LeaseCodec;
import io.quorate.region.command.txn.TransactionCodec;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes log entries with commands: {@code format ‖ rule version ‖ epoch ‖ commands ‖ checksum}.
 * An unknown format or rule version stops the region: a guess would make replicas differ.
 * Stateless.
 */
public final class LogCodec {
  /** First byte of an entry with commands. {@link ControlCodec} encodes control entries. */
  static final int FORMAT = 1;

  /** Has hints after the commands. */
  private static final int FORMAT_WITH_HINTS = 3;

  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int READ = 3;
  private static final int TXN = 4;
  private static final int PUT_WITH_TTL = 5;
  private static final int UPDATE = 6;
  private static final int APPEND = 7;
  private static final int PUT_KEEPING_DEADLINE = 8;
  private static final int UPDATE_KEEPING_DEADLINE = 9;
  private static final int BELOW_COMPACTED = 20;
  private static final int RESTORE = 21;
  private static final int COPY_CHANGES = 22;
  private static final int RESTORE_WITH_TTL = 23;
  private static final int IMPORT = 24;
  private static final int ERASE = 25;

  // The log contains positions in these lists. Never reorder them; append new values at the end.
  private static final List<Compare.Target> TARGETS = List.of(
      Compare.Target.VERSION,
      Compare.Target.CREATE,
      Compare.Target.MOD,
      Compare.Target.VALUE,
      Compare.Target.LEASE);
  private static final List<Compare.Relation> RELATIONS = List.of(
      Compare.Relation.EQUAL,
      Compare.Relation.GREATER,
      Compare.Relation.LESS,
      Compare.Relation.NOT_EQUAL);
  private static final List<RangeQuery.Target> SORT_TARGETS = List.of(
      RangeQuery.Target.KEY,
      RangeQuery.Target.VERSION,
      RangeQuery.Target.CREATE,
      RangeQuery.Target.MOD,
      RangeQuery.Target.VALUE);
  private static final List<RangeQuery.Order> SORT_ORDERS =
      List.of(RangeQuery.Order.NONE, RangeQuery.Order.ASCEND, RangeQuery.Order.DESCEND);

  /** The kind of attempt in an idempotency key; 0 is the first one. */
  private static final int REPEATED = 1;

  private static final int LASTING = 2;

  private LogCodec() {}

  public static byte[] encode(LogCommands entry) {
    return encodeHinted(new HintedCommands(entry, Bytes.EMPTY));
  }

  public static byte[] encodeHinted(HintedCommands hinted) {
    LogCommands entry = hinted.entry();
    int estimate = 32 + hinted.hints().length();
    for (LoggedCommand loggedCommand : entry.commands()) {
      estimate += weight(loggedCommand.command());
    }
    ByteWriter out = new ByteWriter(estimate);
    out.putByte(hinted.hints().isEmpty() ? FORMAT : FORMAT_WITH_HINTS)
        .putVarint(entry.ruleVersion())
        .putVarint(entry.epoch().version())
        .putVarint(entry.epoch().membership())
        .putVarint(entry.commands().size());
    for (LoggedCommand loggedCommand : entry.commands()) {
      out.putVarint(loggedCommand.revision())
          .putVarint(loggedCommand.epochVersion())
          .putVarint(loggedCommand.idempotencyKey().sequence());
      if (loggedCommand.idempotencyKey().isPresent()) {
        write(out, loggedCommand.idempotencyKey());
      }
      write(out, loggedCommand.command());
    }
    return out.putRaw(hinted.hints()).putChecksum(0).toByteArray();
  }

  /** Decodes an entry of any kind. */
  public static RegionEntry decodeAny(byte[] entry) {
    return ControlCodec.isControl(entry) ? ControlCodec.decode(entry) : decode(entry);
  }

  /**
   * Decodes an entry with commands.
   *
   * @throws IllegalStateException if it is corrupt, or has a format or rule version that this build
   *     does not support
   */
  public static LogCommands decode(byte[] entry) {
    return decodeHinted(entry).entry();
  }

  /** Like {@link #decode}, with the hints. */
  public static HintedCommands decodeHinted(byte[] entry) {
    ByteReader in = new ByteReader(entry, "log entry");
    int format = in.takeByte();
    if (format != FORMAT && format != FORMAT_WITH_HINTS) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    in.checkWhole();
    long rules = in.takeVarint();
    if (rules < LogCommands.NAMELESS_RULES || rules > LogCommands.LARGE_READ_RULES) {
      throw in.corrupt(
          "rule version " + rules + " is not supported by this version; run a newer one");
    }
    RegionEpoch epoch = new RegionEpoch(in.takeVarint(), in.takeVarint());
    int count = in.takeCount();
    List<LoggedCommand> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long revision = in.takeVarint();
      long epochVersion = in.takeVarint();
      IdempotencyKey idempotencyKey =
          rules == LogCommands.NAMELESS_RULES ? skipName(in) : readName(in);
      if (!(readOperation(in) instanceof Command command)) {
        throw in.corrupt("the entry contains an unsupported read");
      }
      commands.add(new LoggedCommand(revision, epochVersion, idempotencyKey, command));
    }
    if (format == FORMAT && !in.isDone()) {
      throw in.corrupt("unexpected trailing bytes");
    }
    return new HintedCommands(new LogCommands((int) rules, epoch, commands), in.takeRest());
  }

  private static void write(ByteWriter out, IdempotencyKey idempotencyKey) {
    int attempt = idempotencyKey.repeated() ? REPEATED : 0;
    out.putByte(idempotencyKey.lasting() ? LASTING : attempt)
        .putLong(idempotencyKey.client())
        .putVarint(idempotencyKey.after());
  }

  private static IdempotencyKey readName(ByteReader in) {
    long sequence = in.takeVarint();
    if (sequence == 0) {
      return IdempotencyKey.NONE;
    }
    int attempt = in.takeByte();
    return new IdempotencyKey(
        in.takeLong(), sequence, in.takeVarint(), attempt != 0, attempt == LASTING);
  }

  /** Skips the client id and sequence number, which the old rules did not use. */
  private static IdempotencyKey skipName(ByteReader in) {
    in.takeLong();
    in.takeVarint();
    return IdempotencyKey.NONE;
  }

  /** Returns {@link Operation#weight}. */
  public static int weight(Operation operation) {
    return operation.weight();
  }

  private static void write(ByteWriter out, Operation operation) {
    switch (operation) {
      case Put put -> write(out, put);
      case Update update -> write(out, update);
      case Append append -> append.write(out.putByte(APPEND));
      case DeleteRange delete -> write(out, delete);
      case Read read -> write(out.putByte(READ), read.query());
      case BelowCompacted below -> write(out, below);
      case Txn txn -> write(out, txn);
      case Restore restore -> write(out, restore);
      case Erase erase -> write(out, erase);
      case Import keys -> keys.write(out.putByte(IMPORT));
      case LeaseCommand lease -> lease.write(out);
      case TransactionCommand step -> step.write(out);
    }
  }

  private static void write(ByteWriter out, Put put) {
    int restarting = put.ttlMillis() > 0 ? PUT_WITH_TTL : PUT;
    out.putByte(put.keepDeadline() ? PUT_KEEPING_DEADLINE : restarting)
        .putByte(flags(put.previous(), put.ignoreValue(), put.ignoreLease()))
        .putBytes(put.key())
        .putBytes(put.value())
        .putVarint(put.ttlMillis() > 0 ? put.ttlMillis() : put.lease());
  }

  private static void write(ByteWriter out, Update update) {
    out.putByte(update.keepDeadline() ? UPDATE_KEEPING_DEADLINE : UPDATE).putBytes(update.key());
    LockCodec.write(out, update.change());
    if (update.keepDeadline()) {
      out.putVarint(update.ttlMillis());
    }
  }

  private static void write(ByteWriter out, DeleteRange delete) {
    out.putByte(DELETE).putByte(flags(delete.previous(), false, false));
    write(out, delete.range());
  }

  private static void write(ByteWriter out, BelowCompacted below) {
    write(out.putByte(BELOW_COMPACTED), below.range());
    out.putVarint(below.compacted());
  }

  private static void write(ByteWriter out, Restore restore) {
    boolean withTtl = restore.kvs().stream().anyMatch(kv -> kv.version().ttlMillis() > 0);
    if (withTtl) {
      out.putByte(RESTORE_WITH_TTL).putByte(restore.newestWins() ? 1 : 0);
    } else {
      out.putByte(restore.newestWins() ? COPY_CHANGES : RESTORE);
    }
    out.putVarint(restore.kvs().size());
    for (KeyVersion kv : restore.kvs()) {
      Version version = kv.version();
      if (restore.newestWins()) {
        out.putVarint(version.sub());
      }
      out.putBytes(kv.key())
          .putBytes(version.value())
          .putVarint(version.modRevision())
          .putVarint(version.createRevision())
          .putVarint(version.version())
          .putVarint(version.lease());
      if (withTtl) {
        out.putVarint(version.ttlMillis());
      }
    }
  }

  private static void write(ByteWriter out, Erase erase) {
    out.putByte(ERASE).putVarint(erase.entries().size());
    erase.entries().forEach(entry -> out.putBytes(entry.key()).putVarint(entry.modRevision()));
  }

  private static Erase readErase(ByteReader in) {
    List<Erase.Entry> entries = new ArrayList<>();
    for (int left = in.takeCount(); left > 0; left--) {
      entries.add(new Erase.Entry(in.takeBytes(), in.takeVarint()));
    }
    return new Erase(entries);
  }

  private static Restore readRestore(ByteReader in, boolean newestWins, boolean withTtl) {
    int count = in.takeCount();
    List<KeyVersion> kvs = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int sub = newestWins ? (int) in.takeVarint() : 0;
      Bytes key = in.takeBytes();
      Bytes value = in.takeBytes();
      kvs.add(new KeyVersion(
          key,
          new Version(
              in.takeVarint(),
              sub,
              in.takeVarint(),
              in.takeVarint(),
              in.takeVarint(),
              value,
              withTtl ? in.takeVarint() : 0)));
    }
    return new Restore(kvs, newestWins);
  }

  /**
   * Returns whether an entry of commands begins with an import or with keys of a backup. Does not
   * decode the rest.
   */
  public static boolean beginsWithBulkLoad(byte[] entry) {
    ByteReader in = new ByteReader(entry, "log entry");
    if (in.takeByte() != FORMAT || in.takeVarint() == LogCommands.NAMELESS_RULES) {
      return false;
    }
    // Epoch, number of commands, revision and epoch version of the first one. These have no
    // idempotency key.
    for (int field = 0; field < 5; field++) {
      in.takeVarint();
    }
    int kind = in.takeVarint() == 0 ? in.takeByte() : 0;
    return kind == IMPORT || kind == RESTORE || kind == RESTORE_WITH_TTL;
  }

  private static int flags(boolean first, boolean second, boolean third) {
    return (first ? 1 : 0) | (second ? 2 : 0) | (third ? 4 : 0);
  }

  private static void write(ByteWriter out, KeyRange range) {
    out.putBytes(range.start()).putBytes(range.end());
  }

  private static void write(ByteWriter out, RangeQuery query) {
    write(out, query.range());
    out.putByte(flags(query.keysOnly(), query.countOnly(), query.skipCount()))
        .putByte(SORT_TARGETS.indexOf(query.target()))
        .putByte(SORT_ORDERS.indexOf(query.order()))
        .putVarint(query.revision())
        .putVarint(query.limit())
        .putVarint(query.minMod())
        .putVarint(query.maxMod())
        .putVarint(query.minCreate())
        .putVarint(query.maxCreate())
        .putVarint(query.pageBytes());
  }

  private static void write(ByteWriter out, Txn txn) {
    out.putByte(TXN).putVarint(txn.compares().size());
    for (Compare compare : txn.compares()) {
      write(out, compare.range());
      out.putByte(TARGETS.indexOf(compare.target()))
          .putByte(RELATIONS.indexOf(compare.relation()))
          .putVarint(compare.number())
          .putBytes(compare.value());
    }
    for (List<Operation> branch : List.of(txn.success(), txn.failure())) {
      out.putVarint(branch.size());
      for (Operation inner : branch) {
        write(out, inner);
      }
    }
  }

  private static Operation readOperation(ByteReader in) {
    int kind = in.takeByte();
    return switch (kind) {
      case PUT, PUT_WITH_TTL, PUT_KEEPING_DEADLINE -> {
        int flags = in.takeByte();
        yield new Put(
            in.takeBytes(),
            in.takeBytes(),
            kind == PUT ? in.takeVarint() : 0,
            (flags & 1) != 0,
            (flags & 2) != 0,
            (flags & 4) != 0,
            kind == PUT ? 0 : in.takeVarint(),
            kind == PUT_KEEPING_DEADLINE);
      }
      case UPDATE -> new Update(in.takeBytes(), LockCodec.readNumberChange(in));
      case UPDATE_KEEPING_DEADLINE ->
        new Update(in.takeBytes(), LockCodec.readNumberChange(in), true, in.takeVarint());
      case APPEND -> Append.read(in);
      case DELETE -> {
        int flags = in.takeByte();
        yield new DeleteRange(readRange(in), flags != 0);
      }
      case READ -> new Read(readQuery(in));
      case TXN -> readTxn(in);
      case RESTORE -> readRestore(in, false, false);
      case ERASE -> readErase(in);
      case IMPORT -> Import.read(in);
      case COPY_CHANGES -> readRestore(in, true, false);
      case RESTORE_WITH_TTL -> readRestore(in, in.takeByte() != 0, true);
      case BELOW_COMPACTED -> new BelowCompacted(readRange(in), in.takeVarint());
      default ->
        TransactionCodec.knows(kind) ? TransactionCodec.read(kind, in) : LeaseCodec.read(kind, in);
    };
  }

  private static KeyRange readRange(ByteReader in) {
    return new KeyRange(in.takeBytes(), in.takeBytes());
  }

  private static RangeQuery readQuery(ByteReader in) {
    KeyRange range = readRange(in);
    int flags = in.takeByte();
    RangeQuery.Target target = pick(in, SORT_TARGETS);
    RangeQuery.Order order = pick(in, SORT_ORDERS);
    return new RangeQuery(
        range,
        in.takeVarint(),
        in.takeVarint(),
        target,
        order,
        (flags & 1) != 0,
        (flags & 2) != 0,
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        (flags & 4) != 0);
  }

  private static Txn readTxn(ByteReader in) {
    int count = in.takeCount();
    List<Compare> compares = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      compares.add(new Compare(
          readRange(in), pick(in, TARGETS), pick(in, RELATIONS), in.takeVarint(), in.takeBytes()));
    }
    return new Txn(compares, readOperations(in), readOperations(in));
  }

  private static List<Operation> readOperations(ByteReader in) {
    int count = in.takeCount();
    List<Operation> operations = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      operations.add(readOperation(in));
    }
    return operations;
  }

  private static <E> E pick(ByteReader in, List<E> all) {
    int place = in.takeByte();
    if (place >= all.size()) {
      throw in.corrupt("choice " + place + " is not supported by this version; run a newer one");
    }
    return all.get(place);
  }
}
