package io.quorate.region.wire;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.NumberChange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import io.quorate.model.Wire;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.KeyValue;
import io.quorate.proto.Operation;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.RestoreRequest;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.UpdateRequest;
import io.quorate.region.command.Command;
import io.quorate.region.command.Compare;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Erase;
import io.quorate.region.command.Import;
import io.quorate.region.command.Put;
import io.quorate.region.command.Read;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Txn;
import io.quorate.region.command.Update;
import io.quorate.region.command.Validation;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.order.Footprint;
import io.quorate.region.transaction.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Converts request messages to commands and queries. Stateless. */
public final class Requests {

  /** Later puts count on from a restored version, and must not overflow it. */
  private static final long MAX_RESTORED_VERSION = Long.MAX_VALUE / 2;

  private Requests() {}

  /** Same as {@link #parse(Request, RequestLimits)}, with the default limits. */
  public static Parsed parse(Request request) {
    return parse(request, RequestLimits.DEFAULT);
  }

  /** Parses the body of a request. Refuses a request that is invalid in every state. */
  public static Parsed parse(Request request, RequestLimits limits) {
    if (Protocol.countedBytes(request) > limits.bytes()) {
      return new Parsed.Refused(Refusal.REQUEST_TOO_LARGE);
    }
    if (request.getPastTxnsCount() > 0 && !isSound(request.getPastTxnsList())) {
      return new Parsed.Refused(Refusal.invalid("quorate: a read may skip the locks of at most "
          + Protocol.MAX_PASSED_TRANSACTIONS + " transactions of " + TxnId.BYTES + " bytes each"));
    }
    try {
      return switch (request.getBodyCase()) {
        case PUT -> write(put(request.getPut()));
        case DELETE_RANGE -> write(delete(request.getDeleteRange()));
        case TXN -> {
          Txn txn = txn(request.getTxn());
          yield write(txn, Validation.checkTxn(txn, limits.txnOperations()));
        }
        case UPDATE -> write(update(request.getUpdate()));
        case APPEND ->
          write(TxnMessages.append(
              request.getAppend(), Bytes.of(request.getAppend().getFrom())));
        case GET -> get(Bytes.of(request.getGet().getKey()));
        case KEY_TIME_TO_LIVE ->
          new Parsed.Leases(Footprint.of(Bytes.of(request.getKeyTimeToLive().getKey())));
        case RANGE -> range(request.getRange());
        case RESTORE ->
          write(request.getRestore().getErase() ? erase(request) : restore(request.getRestore()));
        case IMPORT_KEYS ->
          write(new Import(request.getImportKeys().getKvsList().stream()
              .map(kv -> new Import.Entry(Bytes.of(kv.getKey()), Bytes.of(kv.getValue())))
              .toList()));
        case LEASE_GRANT,
            LEASE_REVOKE,
            LEASE_KEEP_ALIVE,
            LEASE_TIME_TO_LIVE,
            LEASE_LIST,
            LEASE_REGISTER,
            LEASE_STRIP,
            LEASE_KEYS -> LeaseMessages.parse(request);
        case PREWRITE,
            COMMIT,
            ROLLBACK,
            CHECK_TXN,
            TXN_HEARTBEAT,
            RESOLVE_LOCKS,
            FORGET_TXN,
            SCAN_LOCKS,
            LOCK_WAIT -> TxnMessages.parse(request);
        case BODY_NOT_SET ->
          new Parsed.Refused(
              Refusal.invalid("quorate: the request type is not supported by this version"));
      };
    } catch (Refused refused) {
      return new Parsed.Refused(refused.refusal);
    }
  }

  private static boolean isSound(List<ByteString> past) {
    return past.size() <= Protocol.MAX_PASSED_TRANSACTIONS
        && past.stream().allMatch(id -> id.size() == TxnId.BYTES);
  }

  private static Parsed write(Command command) {
    return write(command, Validation.check(command));
  }

  private static Parsed write(Command command, Optional<Refusal> refusal) {
    return refusal.isPresent() ? new Parsed.Refused(refusal.get()) : new Parsed.Write(command);
  }

  private static Parsed get(Bytes key) {
    Optional<Refusal> refusal = Validation.check(key);
    return refusal.isPresent() ? new Parsed.Refused(refusal.get()) : new Parsed.Get(key);
  }

  private static Parsed range(RangeRequest request) {
    RangeQuery query = query(request);
    Optional<Refusal> refusal = Validation.check(query);
    return refusal.isPresent()
        ? new Parsed.Refused(refusal.get())
        : new Parsed.Range(query, request.getSerializable());
  }

  private static Put put(PutRequest request) {
    return new Put(
        Bytes.of(request.getKey()),
        Bytes.of(request.getValue()),
        request.getLease(),
        request.getPrevious(),
        request.getIgnoreValue(),
        request.getIgnoreLease(),
        request.getTtlMs(),
        request.getKeepDeadline());
  }

  private static Update update(UpdateRequest request) {
    return new Update(
        Bytes.of(request.getKey()),
        NumberChange.of(request.getUpdate())
            .orElseThrow(() -> new Refused(
                Refusal.invalid("quorate: the kind of update is not supported by this version"))),
        request.getKeepDeadline(),
        request.getTtlMs());
  }

  private static DeleteRange delete(DeleteRangeRequest request) {
    return new DeleteRange(Wire.range(request.getRange()), request.getPrevious());
  }

  private static Erase erase(Request request) {
    if (request.getCopyRun() == InboundCopies.NO_RUN) {
      throw new Refused(Refusal.invalid("quorate: only an unfinished restore may erase keys"));
    }
    return new Erase(request.getRestore().getKvsList().stream()
        .map(kv -> new Erase.Entry(Bytes.of(kv.getKey()), kv.getModRevision()))
        .toList());
  }

  private static Restore restore(RestoreRequest request) {
    List<KeyVersion> versions = new ArrayList<>(request.getKvsCount());
    for (KeyValue kv : request.getKvsList()) {
      int place = versions.size();
      if (kv.getVersion() > MAX_RESTORED_VERSION
          || (place < request.getSubsCount() && request.getSubs(place) < 0)) {
        throw new Refused(Refusal.invalid("quorate: key " + Bytes.of(kv.getKey())
            + " has a version or a position that no cluster reaches"));
      }
      versions.add(new KeyVersion(
          Bytes.of(kv.getKey()),
          new Version(
              kv.getModRevision(),
              place < request.getSubsCount() ? request.getSubs(place) : 0,
              kv.getCreateRevision(),
              kv.getVersion(),
              kv.getLease(),
              Bytes.of(kv.getValue()),
              kv.getTtlMs())));
    }
    return new Restore(versions, request.getNewestWins());
  }

  private static RangeQuery query(RangeRequest request) {
    RangeQuery.Target target = switch (request.getSortTarget()) {
      case SORT_KEY -> RangeQuery.Target.KEY;
      case SORT_VERSION -> RangeQuery.Target.VERSION;
      case SORT_CREATE -> RangeQuery.Target.CREATE;
      case SORT_MOD -> RangeQuery.Target.MOD;
      case SORT_VALUE -> RangeQuery.Target.VALUE;
      case UNRECOGNIZED -> throw new Refused(Refusal.INVALID_SORT_OPTION);
    };
    RangeQuery.Order order = switch (request.getSortOrder()) {
      case SORT_NONE -> RangeQuery.Order.NONE;
      case SORT_ASCEND -> RangeQuery.Order.ASCEND;
      case SORT_DESCEND -> RangeQuery.Order.DESCEND;
      case UNRECOGNIZED -> throw new Refused(Refusal.INVALID_SORT_OPTION);
    };
    return new RangeQuery(
        Wire.range(request.getRange()),
        // etcd treats every revision below 1 as the newest.
        Math.max(0, request.getRevision()),
        Math.max(0, request.getLimit()),
        target,
        order,
        request.getKeysOnly(),
        request.getCountOnly(),
        request.getMinModRevision(),
        request.getMaxModRevision(),
        request.getMinCreateRevision(),
        request.getMaxCreateRevision(),
        request.getPageBytes(),
        request.getSkipCount());
  }

  private static Txn txn(TxnRequest request) {
    return new Txn(
        map(request.getComparesList(), Requests::compare),
        map(request.getSuccessList(), Requests::operation),
        map(request.getFailureList(), Requests::operation));
  }

  private static Compare compare(io.quorate.proto.Compare compare) {
    Compare.Target target = switch (compare.getTarget()) {
      case COMPARE_VERSION -> Compare.Target.VERSION;
      case COMPARE_CREATE -> Compare.Target.CREATE;
      case COMPARE_MOD -> Compare.Target.MOD;
      case COMPARE_VALUE -> Compare.Target.VALUE;
      case COMPARE_LEASE -> Compare.Target.LEASE;
      case UNRECOGNIZED ->
        throw new Refused(
            Refusal.invalid("quorate: unknown compare target " + compare.getTargetValue()));
    };
    Compare.Relation relation = switch (compare.getResult()) {
      case EQUAL -> Compare.Relation.EQUAL;
      case GREATER -> Compare.Relation.GREATER;
      case LESS -> Compare.Relation.LESS;
      case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
      case UNRECOGNIZED ->
        throw new Refused(
            Refusal.invalid("quorate: unknown compare result " + compare.getResultValue()));
    };
    return new Compare(
        Wire.range(compare.getRange()),
        target,
        relation,
        compare.getNumber(),
        Bytes.of(compare.getValue()));
  }

  private static io.quorate.region.command.Operation operation(Operation operation) {
    return switch (operation.getKindCase()) {
      case PUT -> put(operation.getPut());
      case UPDATE -> update(operation.getUpdate());
      case DELETE_RANGE -> delete(operation.getDeleteRange());
      case TXN -> txn(operation.getTxn());
      case RANGE -> new Read(query(operation.getRange()));
      // etcd returns this error for an empty operation (v3rpc/key.go, checkRequestOp).
      case KIND_NOT_SET -> throw new Refused(Refusal.KEY_NOT_FOUND);
    };
  }

  private static <A, B> List<B> map(List<A> all, Function<A, B> each) {
    List<B> mapped = new ArrayList<>(all.size());
    for (A one : all) {
      mapped.add(each.apply(one));
    }
    return mapped;
  }

  /** Ends the conversion of an invalid request. Caught in {@link #parse}. */
  private static final class Refused extends RuntimeException {
    private final transient Refusal refusal;

    Refused(Refusal refusal) {
      super(refusal.message(), null, false, false);
      this.refusal = refusal;
    }
  }
}
