package io.quorate.datamove.model;

import io.quorate.client.AppendResult;
import io.quorate.client.BlockingClient;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberOptions;
import io.quorate.client.NumberResult;
import io.quorate.client.OpResult;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnBuilder;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Append;
import io.quorate.datamove.model.Request.Condition;
import io.quorate.datamove.model.Request.Delete;
import io.quorate.datamove.model.Request.Found;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.datamove.model.Request.Update;
import java.time.Duration;
import java.util.List;

/** Sends requests by the SDK: single steps by their own methods, others as transactions. */
record SdkDriver(BlockingClient client) implements Driver {
  @Override
  public boolean supports(Request request) {
    return true;
  }

  @Override
  public Response send(Request request, Duration timeout) {
    if (request.single().isPresent()) {
      OpResult result = send(request.single().get(), timeout);
      return new Response(result.revision(), true, List.of(result(result)));
    }
    TxnBuilder<TxnResult> txn = client
        .txn()
        .timeout(timeout)
        .then(operations(request.success()))
        .otherwise(operations(request.failure()));
    if (request.condition().isPresent()) {
      Condition when = request.condition().get();
      txn = txn.when(when.exists() ? Compare.exists(when.key()) : Compare.absent(when.key()));
    }
    TxnResult result = txn.commit();
    return new Response(
        result.revision(),
        result.succeeded(),
        result.results().stream().map(SdkDriver::result).toList());
  }

  private OpResult send(Step step, Duration timeout) {
    if (step instanceof Put put) {
      return client.put(put.key(), put.value(), options(put).withTimeout(timeout));
    }
    if (step instanceof Update update) {
      return client.put(update.key(), update.value(), options(update).withTimeout(timeout));
    }
    if (step instanceof Add add) {
      // Counters have no deadline, so both forms have the same effect.
      return add.delta() % 2 == 0
          ? client.add(add.key(), add.delta())
          : client.add(add.key(), add.delta(), NumberOptions.DEFAULT.keepingDeadline());
    }
    if (step instanceof Append append) {
      return client.append(append.prefix(), append.value());
    }
    if (step instanceof Delete delete) {
      return client.deleteRange(delete.range(), DeleteOptions.DEFAULT.withTimeout(timeout));
    }
    Read read = (Read) step;
    return client.range(read.range(), read.options().withTimeout(timeout));
  }

  private static PutOptions options(Put put) {
    PutOptions options = PutOptions.DEFAULT.withPrevious();
    return put.ttlMillis() > 0
        ? options.withTtl(Duration.ofMillis(put.ttlMillis()))
        : options.withLease(put.lease());
  }

  private static PutOptions options(Update update) {
    return PutOptions.DEFAULT.withPrevious().withTtlIfNew(Duration.ofMillis(update.ttlMillis()));
  }

  private static TxnOp[] operations(List<Step> steps) {
    return steps.stream().map(SdkDriver::operation).toArray(TxnOp[]::new);
  }

  private static TxnOp operation(Step step) {
    if (step instanceof Put put) {
      return TxnOp.put(put.key(), put.value(), options(put));
    }
    if (step instanceof Update update) {
      return TxnOp.put(update.key(), update.value(), options(update));
    }
    if (step instanceof Add add) {
      return TxnOp.add(add.key(), add.delta());
    }
    if (step instanceof Append append) {
      return TxnOp.append(append.prefix(), append.value());
    }
    if (step instanceof Delete delete) {
      return TxnOp.delete(delete.range(), DeleteOptions.DEFAULT);
    }
    Read read = (Read) step;
    return TxnOp.range(read.range(), read.options());
  }

  static Object result(OpResult result) {
    if (result instanceof PutResult put) {
      return put.previous().map(KeyValue::modRevision).orElse(0L);
    }
    if (result instanceof NumberResult number) {
      return number.value();
    }
    if (result instanceof AppendResult append) {
      return append.key();
    }
    if (result instanceof DeleteResult delete) {
      return delete.deleted();
    }
    RangeResult range = (RangeResult) result;
    return new Found(range.kvs().stream().map(Keyspace::withoutTtl).toList(), range.count());
  }

  @Override
  public boolean isCertain(RuntimeException failure) {
    if (!(failure instanceof QuorateException)) {
      throw failure;
    }
    return !(failure instanceof OutcomeUnknownException);
  }
}
