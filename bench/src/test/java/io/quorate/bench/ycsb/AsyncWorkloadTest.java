package io.quorate.bench.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.concurrent.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the workload on a map whose writes can be delayed. */
class AsyncWorkloadTest {
  private static final String MIX = "readproportion=1 updateproportion=1 insertproportion=1"
      + " scanproportion=1 readmodifywriteproportion=1 fieldcount=3 fieldlength=40 ";

  private final MapStore store = new MapStore();

  private AsyncWorkload workload(Phase.Kind kind, String properties) {
    String[] arguments = Stream.of(("recordcount=50 operationcount=500 " + properties).split(" "))
        .map(property -> "-p=" + property)
        .toArray(String[]::new);
    return new AsyncWorkload(
        store, new Phase(kind, YcsbSettingsTest.parse(arguments), 0).properties());
  }

  private AsyncWorkload loaded(String properties) {
    AsyncWorkload load = workload(Phase.Kind.LOAD, properties);
    for (int i = 0; i < 50; i++) {
      Futures.ignore(load.load().response());
    }
    store.commit();
    return workload(Phase.Kind.RUN, properties);
  }

  private Records withConditionalUpdates() {
    Properties properties = new Properties();
    properties.setProperty(UpdateRule.CONDITIONAL_PROPERTY, "true");
    return new Records(store, properties);
  }

  @ParameterizedTest
  @ValueSource(strings = {"uniform", "zipfian", "latest", "hotspot", "sequential", "exponential"})
  void noOperationDrawsARecordBeforeItsInsertIsDone(String distribution) {
    AsyncWorkload run = loaded(MIX + "dataintegrity=true requestdistribution=" + distribution);
    List<AsyncRun.Operation> operations = new ArrayList<>();
    for (int i = 1; i <= 500; i++) {
      operations.add(run.next());
      if (i % 20 == 0) {
        store.commit();
      }
    }
    assertThat(operations).allSatisfy(each -> assertThat(each.response()).isCompleted());
    assertThat(operations)
        .extracting(AsyncRun.Operation::kind)
        .containsOnly("READ", "UPDATE", "INSERT", "SCAN", Timeline.READ_MODIFY_WRITE);
  }

  @Test
  void dataIntegrityFindsTheValueOfAnotherRecord() {
    AsyncWorkload run = loaded("dataintegrity=true updateproportion=0");
    assertThat(run.next().response()).isCompleted();
    byte[] other = RecordCodec.encode(Map.of("field0", new byte[256]));
    store.values.replaceAll((key, value) -> other);
    assertThat(run.next().response()).isCompletedExceptionally();
  }

  @Test
  void keysAndFieldsFollowTheProperties() {
    loaded("table=t insertorder=ordered zeropadding=4 insertstart=50 recordcount=100"
        + " fieldnameprefix=f fieldcount=2 fieldlengthdistribution=uniform minfieldlength=250");
    assertThat(store.values).hasSize(50).containsKeys("t/user0050", "t/user0099");
    assertThat(store.values.values())
        .allSatisfy(value -> assertThat(RecordCodec.decode(value))
            .containsOnlyKeys("f0", "f1")
            .allSatisfy((name, field) -> assertThat(field.length).isBetween(250, 256)));
  }

  @Test
  void updatesOfOneRecordDoNotWaitForEachOtherAndKeepItsOtherFields() {
    Records records = new Records(store, new Properties());
    store.values.put("t/k", RecordCodec.encode(Map.of("a", new byte[0], "b", new byte[] {7})));
    for (byte i = 0; i < 100; i++) {
      Futures.ignore(records.update("t", "k", Map.of("a", new byte[] {i})));
    }
    assertThat(store.writes).hasSize(100);
    store.commit();
    assertThat(RecordCodec.decode(records.read("t", "k").join()))
        .containsExactlyInAnyOrderEntriesOf(Map.of("a", new byte[] {99}, "b", new byte[] {7}));
    assertThat(records.update("t", "missing", Map.of())).isCompletedExceptionally();
  }

  @Test
  void conditionalUpdatesOfDifferentFieldsBothRemain() {
    Records records = withConditionalUpdates();
    store.values.put("t/k", RecordCodec.encode(Map.of("a", new byte[0], "b", new byte[0])));
    Futures.ignore(records.update("t", "k", Map.of("a", new byte[] {1})));
    Futures.ignore(records.update("t", "k", Map.of("b", new byte[] {2})));
    store.commit();
    assertThat(RecordCodec.decode(records.read("t", "k").join()))
        .containsExactlyInAnyOrderEntriesOf(Map.of("a", new byte[] {1}, "b", new byte[] {2}));
  }

  @Test
  void conditionalUpdatesOfOneRecordRunInOrder() {
    Records records = withConditionalUpdates();
    store.values.put("t/k", RecordCodec.encode(Map.of("a", new byte[0])));
    for (byte i = 0; i < 100; i++) {
      Futures.ignore(records.update("t", "k", Map.of("a", new byte[] {i})));
    }
    for (byte i = 0; i < 100; i++) {
      assertThat(store.writes).hasSize(1);
      store.writes.remove(0).complete(true);
      assertThat(RecordCodec.decode(records.read("t", "k").join()).get("a")).containsExactly(i);
    }
    assertThat(store.writes).isEmpty();
  }

  private static final class MapStore implements AsyncStore {
    private final TreeMap<String, byte[]> values = new TreeMap<>();
    private final List<CompletableFuture<Boolean>> writes = new ArrayList<>();

    /** Executes the delayed writes, and those that follow from them. */
    void commit() {
      while (!writes.isEmpty()) {
        writes.remove(0).complete(true);
      }
    }

    private CompletableFuture<Boolean> delayed() {
      CompletableFuture<Boolean> write = new CompletableFuture<>();
      writes.add(write);
      return write;
    }

    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return delayed().thenRun(() -> values.put(new String(key, UTF_8), value));
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return completedFuture(values.get(new String(key, UTF_8)));
    }

    @Override
    public CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit) {
      return completedFuture(
          values.subMap(new String(from, UTF_8), new String(end, UTF_8)).values().stream()
              .limit(limit)
              .toList());
    }

    @Override
    public CompletableFuture<Boolean> tryModify(
        byte[] key, Function<byte @Nullable [], byte[]> change) {
      String name = new String(key, UTF_8);
      byte[] read = values.get(name);
      return delayed().thenApply(write -> values.replace(name, read, change.apply(read)));
    }

    @Override
    public CompletableFuture<?> scan(byte[] from, int limit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Boolean> delete(byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
