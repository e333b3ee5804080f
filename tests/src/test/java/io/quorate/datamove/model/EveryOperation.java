package io.quorate.datamove.model;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.ForwardingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.OperationKind;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RequestOptions;
import io.quorate.client.SortOrder;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Append;
import io.quorate.datamove.model.Request.Condition;
import io.quorate.datamove.model.Request.Delete;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/**
 * Compares each kind of operation with the model, whatever the seed has drawn. No other client may
 * write meanwhile. Used once.
 */
final class EveryOperation {
  private static final Bytes EXPIRING = utf8("e/expiring");
  private static final Duration TTL = Duration.ofHours(1);

  private final History history;
  private final Workload workload;
  private final BlockingClient client;
  private final Set<OperationKind> executed = ConcurrentHashMap.newKeySet();

  EveryOperation(Run run, Workload workload) {
    this.history = run.history();
    this.workload = workload;
    this.client = new ForwardingClient(run.cluster().client()) {
      @Override
      public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
        executed.add(operation.kind());
        return super.execute(operation, options.withTimeout(Run.TIMEOUT));
      }
    }.blocking();
  }

  void run() {
    send(new Put(EXPIRING, utf8("v"), 0, TTL.toMillis()));
    for (OperationKind kind : OperationKind.values()) {
      executed.clear();
      action(kind).run();
      assertThat(executed).contains(kind);
    }
    send(new Read(Requests.ALL, 0, SortOrder.DESCENDING));
    send(new Delete(KeyRange.single(EXPIRING)));
  }

  private Runnable action(OperationKind kind) {
    Bytes key = utf8("e/" + kind);
    Put put = new Put(key, key, 0, 0);
    return switch (kind) {
      case GET -> this::get;
      case GET_ALL -> this::getAll;
      case TIME_TO_LIVE -> this::timeToLive;
      case RANGE -> () -> send(new Read(Requests.ALL, 10));
      case PAGE -> this::page;
      case REVISION ->
        () ->
            assertThat(client.snapshot().revision()).isGreaterThanOrEqualTo(history.minRevision());
      case PUT -> () -> send(put);
      case PUT_ALL -> () -> putAll(put);
      case UPDATE -> () -> send(new Add(key, 2));
      case TIMED_UPDATE -> () -> send(new Add(key, 1));
      case APPEND -> () -> send(new Append(Requests.LOG, key));
      case DELETE -> () -> send(new Delete(KeyRange.single(Requests.key(0))));
      case TXN ->
        () -> send(
            new SdkDriver(client),
            new Request(Optional.of(new Condition(key, false)), List.of(put), List.of()));
      case TRANSACT -> () -> send(new InteractiveDriver(client), Request.of(put));
    };
  }

  private void get() {
    Optional<KeyValue> found = client.get(EXPIRING);
    observe("get", (model, revision) -> assertThat(found).isEqualTo(model.get(EXPIRING, revision)));
  }

  private void getAll() {
    List<Bytes> keys = IntStream.range(0, Requests.KEYS).mapToObj(Requests::key).toList();
    List<KeyValue> found = List.copyOf(client.getAll(keys).values());
    observe(
        "getAll",
        (model, revision) -> Differences.assertNone(
            found,
            keys.stream().flatMap(key -> model.get(key, revision).stream()).toList()));
  }

  /** The model has no clock. A key can end late, so its time may exceed the one that was put. */
  private void timeToLive() {
    assertThat(client.timeToLive(EXPIRING).orElseThrow())
        .isBetween(TTL.dividedBy(2), TTL.multipliedBy(2));
    assertThat(client.timeToLive(Requests.key(0))).isEmpty();
  }

  private void page() {
    RangeResult page = client.execute(new Operation.Page(Requests.ALL, RangeOptions.DEFAULT));
    observe("page", (model, revision) -> {
      List<KeyValue> all = model.range(Requests.ALL, revision);
      assertThat(page.kvs()).isNotEmpty();
      Differences.assertNone(page.kvs(), page.more() ? all.subList(0, page.kvs().size()) : all);
    });
  }

  /** The key must be new, since the operation returns no previous version. */
  private void putAll(Put put) {
    long minRevision = history.minRevision();
    long revision = client.putAll(Map.of(put.key(), put.value()));
    history.add(new History.Done(
        "putAll", Request.of(put), minRevision, new Response(revision, true, List.of(0L))));
  }

  private void observe(String what, ObjLongConsumer<Keyspace> check) {
    long revision = client.snapshot().revision();
    history.observe(what + " at revision " + revision, model -> check.accept(model, revision));
  }

  private void send(Step step) {
    send(new SdkDriver(client), Request.of(step));
  }

  private void send(Driver driver, Request request) {
    assertThat(workload.send(driver, request, Run.TIMEOUT)).as("%s", request).isTrue();
  }
}
