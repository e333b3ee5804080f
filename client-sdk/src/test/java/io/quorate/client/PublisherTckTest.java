package io.quorate.client;

import io.quorate.client.sim.SimCluster;
import io.quorate.client.watch.ScriptedWatch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchPublisher;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Flow;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.SkipException;

/**
 * Runs the Reactive Streams TCK on both publishers. Its tests are written for TestNG; here JUnit
 * calls them.
 */
final class PublisherTckTest {
  private static final int ELEMENTS_MAX = 20;

  private static SimCluster cluster;
  private static QuorateClient client;
  private static QuorateClient closed;

  @BeforeAll
  static void start() {
    cluster = new SimCluster(1);
    client = QuorateClient.open(cluster.config());
    closed = QuorateClient.open(cluster.config());
    closed.close();
    for (int i = 0; i < ELEMENTS_MAX; i++) {
      client.blocking().put(key(i), key(i));
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static Bytes key(long number) {
    return Bytes.utf8(String.format(Locale.ROOT, "k%03d", number));
  }

  @TestFactory
  Stream<DynamicTest> keysOfARange() {
    return tests(
        ELEMENTS_MAX,
        elements -> client.stream(KeyRange.of(key(0), key(elements)), RangeOptions.DEFAULT),
        closed.stream(KeyRange.ALL, RangeOptions.DEFAULT));
  }

  /**
   * A watch never completes. Its updates come from the real delivery of a watch, without a cluster.
   */
  @TestFactory
  Stream<DynamicTest> updatesOfAWatch() {
    return tests(
        Long.MAX_VALUE,
        elements -> new WatchPublisher((listener, demand) ->
            ScriptedWatch.open(client.callbackExecutor(), listener, demand, elements)),
        closed.watch(KeyRange.ALL, WatchOptions.DEFAULT));
  }

  private static <T> Stream<DynamicTest> tests(
      long maxElements, LongFunction<Flow.Publisher<T>> publishers, Flow.Publisher<T> failed) {
    // The TCK looks for an expected error only once, after the third of these times.
    TestEnvironment environment = new TestEnvironment(10_000, 30, 1_500);
    FlowPublisherVerification<T> tck = new FlowPublisherVerification<>(environment) {
      @Override
      public Flow.Publisher<T> createFlowPublisher(long elements) {
        return publishers.apply(elements);
      }

      @Override
      public Flow.Publisher<T> createFailedFlowPublisher() {
        return failed;
      }

      @Override
      public long maxElementsFromPublisher() {
        return maxElements;
      }
    };
    return Arrays.stream(tck.getClass().getMethods())
        .filter(method -> method.getName().matches("(required|stochastic)_.*"))
        .map(method -> DynamicTest.dynamicTest(method.getName(), () -> {
          tck.setUp();
          try {
            method.invoke(tck);
          } catch (InvocationTargetException e) {
            // The TCK leaves out the rules that need completion or more elements than the publisher
            // has.
            if (!(e.getCause() instanceof SkipException)) {
              throw e.getCause();
            }
          }
        }));
  }
}
