package io.quorate.bench.ycsb;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import site.ycsb.DB;

/**
 * The system that YCSB measures, and the client by which it is reached.
 *
 * @param client name of the client, for the results
 * @param store opens the asynchronous client
 * @param binding is used by YCSB's threads in place of that client
 * @param loader finds the workload and the exporter
 * @param stores counts the stores that are running
 * @param regions lists the ranges of the regions, if the client knows them
 */
record Target(
    String client,
    Opener store,
    Optional<Class<? extends DB>> binding,
    ClassLoader loader,
    Supplier<CompletableFuture<Integer>> stores,
    Supplier<CompletableFuture<List<KeyRange>>> regions,
    Runnable onClose)
    implements AutoCloseable {
  private static final Set<StoreState> RUNNING =
      EnumSet.of(StoreState.UP, StoreState.DRAINING, StoreState.MAINTENANCE);

  /** A running store is unresponsive until it has connected to a new leader of PD. */
  private static final long RECONNECT_MILLIS = 1500;

  /** Opens an asynchronous client, which the caller closes. */
  interface Opener {
    /**
     * Connects a new client.
     *
     * @param blocking whether threads wait for all responses, and no callback runs long
     */
    AsyncStore open(boolean blocking) throws IOException, ReflectiveOperationException;
  }

  /** Connects to Quorate by the SDK, and checks that it responds to this user. */
  static Target sdk(ConnectionOptions connection) {
    QuorateClient client = connection.open();
    try {
      client.placement().awaitMembers().join();
      if (!connection.login().isEmpty()) {
        client.namespaces().list().join();
      }
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
    return new Target(
        "Quorate's SDK",
        blocking ->
            blocking ? QuorateYcsb.forThreads(connection) : new AsyncStore.Sdk(connection.open()),
        Optional.empty(),
        Target.class.getClassLoader(),
        () -> client.placement().listStores().thenApply(stores ->
            (int) stores.stream().filter(Target::isRunning).count()),
        () -> client
            .placement()
            .listRegions()
            .thenApply(
                regions -> regions.stream().map(each -> each.region().range()).toList()),
        client::close);
  }

  /** PD changes the state of a lost store only after 10 s, which would mark the loss too late. */
  static boolean isRunning(StoreStatus store) {
    return RUNNING.contains(store.getStore().getState())
        && !(store.getUnresponsive() && store.getSilenceMs() >= RECONNECT_MILLIS);
  }

  /** Connects by etcd's API, and checks that a server responds. */
  static Target etcd(String addresses, ConnectionOptions connection) {
    EtcdStore store = new EtcdStore(addresses, connection);
    try {
      store.members().join();
    } catch (CompletionException e) {
      store.close();
      throw new CommandFailedException(new Failure(
          "etcd's API does not respond at " + addresses + ": "
              + Futures.cause(e).getMessage(),
          ExitCode.UNAVAILABLE));
    }
    return new Target(
        "etcd's API",
        _ -> new EtcdStore(addresses, connection),
        Optional.empty(),
        Target.class.getClassLoader(),
        store::members,
        Target::unknown,
        store::close);
  }

  /** Returns another system, by a YCSB binding or by a client in bench/peers. */
  static Target other(YcsbBinding binding) throws IOException {
    ClassLoader loader = binding.newLoader();
    Class<?> type = YcsbBinding.load(binding.type(), loader);
    return new Target(
        binding.type(),
        _ -> AsyncStore.of(binding),
        DB.class.isAssignableFrom(type) ? Optional.of(type.asSubclass(DB.class)) : Optional.empty(),
        loader,
        Target::unknown,
        Target::unknown,
        () -> {});
  }

  /** Returns the number of regions, if there are several and one of them has all these keys. */
  OptionalInt regionsIfOneHasAll(List<Bytes> keys) {
    List<KeyRange> ranges = regions
        .get()
        .exceptionally(_ -> List.of())
        // A stopped run must end although the cluster is down.
        .completeOnTimeout(List.of(), 5, TimeUnit.SECONDS)
        .join();
    return ranges.size() > 1
            && keys.size() > 1
            && ranges.stream().anyMatch(range -> keys.stream().allMatch(range::contains))
        ? OptionalInt.of(ranges.size())
        : OptionalInt.empty();
  }

  private static <T> CompletableFuture<T> unknown() {
    return CompletableFuture.failedFuture(new UnsupportedOperationException());
  }

  @Override
  public void close() {
    onClose.run();
  }
}
