package io.quorate.datamove.model;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Found;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sends requests by {@code transact}: the client reads, decides and writes. */
record InteractiveDriver(BlockingClient client) implements Driver {
  @Override
  public boolean supports(Request request) {
    return supports(request.success())
        && (request.condition().isEmpty() || supports(request.failure()));
  }

  /** A branch must write. It must not read its own writes, which have no revisions yet. */
  private static boolean supports(List<Step> branch) {
    List<Bytes> written = new ArrayList<>();
    for (Step step : branch) {
      if (step instanceof Add add) {
        written.add(add.key());
      } else if (step instanceof Put put && put.ttlMillis() == 0) {
        written.add(put.key());
      } else if (!(step instanceof Read read)
          || written.stream().anyMatch(read.range()::contains)) {
        return false;
      }
    }
    return !written.isEmpty();
  }

  @Override
  public Response send(Request request, Duration timeout) {
    Committed<Response> committed = client.transact(
        txn -> {
          boolean succeeded = request
              .condition()
              .map(when -> txn.get(when.key()).isPresent() == when.exists())
              .orElse(true);
          List<Step> steps = succeeded ? request.success() : request.failure();
          return new Response(
              0, succeeded, steps.stream().map(step -> run(txn, step)).toList());
        },
        timeout);
    return new Response(
        committed.revision(), committed.value().succeeded(), committed.value().results());
  }

  private static Object run(BlockingTransaction txn, Step step) {
    if (step instanceof Add add) {
      long sum = add.delta()
          + txn.get(add.key()).map(kv -> Long.parseLong(kv.value().toUtf8())).orElse(0L);
      txn.put(add.key(), Bytes.utf8(Long.toString(sum)));
      return sum;
    }
    if (step instanceof Read read) {
      return new Found(
          txn.range(read.range(), read.options()).stream()
              .map(Keyspace::withoutTtl)
              .toList(),
          txn.range(read.range()).size());
    }
    Put put = (Put) step;
    long previous = txn.get(put.key()).map(KeyValue::modRevision).orElse(0L);
    txn.put(put.key(), put.value(), put.lease());
    return previous;
  }

  @Override
  public boolean isCertain(RuntimeException failure) {
    return new SdkDriver(client).isCertain(failure);
  }
}
