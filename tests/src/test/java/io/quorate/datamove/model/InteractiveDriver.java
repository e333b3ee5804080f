package io.quorate.datamove.model;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.List;

/** Sends requests by {@code transact}: the client reads, decides and writes. */
record InteractiveDriver(BlockingClient client) implements Driver {
  @Override
  public boolean supports(Request request) {
    return request
            .steps()
            .allMatch(
                step -> step instanceof Add || (step instanceof Put put && put.ttlMillis() == 0))
        && !request.success().isEmpty()
        && (request.condition().isEmpty() || !request.failure().isEmpty());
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
