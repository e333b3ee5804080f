package io.quorate.bench.ycsb;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Futures;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * The system that YCSB measures, and the client by which it is reached.
 *
 * @param client name of the client, for the results
 * @param binding for YCSB's own client
 * @param store opens the asynchronous client
 * @param stores counts the stores that are running
 */
record Target(
    String client,
    YcsbBinding binding,
    Opener store,
    Supplier<CompletableFuture<Integer>> stores,
    Runnable onClose)
    implements AutoCloseable {
  private static final Set<StoreState> RUNNING =
      EnumSet.of(StoreState.UP, StoreState.DRAINING, StoreState.MAINTENANCE);

  /** A running store is unresponsive until it has connected to a new leader of PD. */
  private static final long RECONNECT_MILLIS = 1500;

  /** Opens an asynchronous client, which the caller closes. */
  interface Opener {
    AsyncStore open() throws IOException, ReflectiveOperationException;
  }

  /** Connects to Quorate by the SDK, and checks that it responds to this user. */
  static Target sdk(ConnectionOptions connection, List<String> jvmOptions) {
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
        own(QuorateYcsb.class, connection.properties(), jvmOptions),
        () -> new AsyncStore.Sdk(connection.open()),
        () -> client.placement().listStores().thenApply(stores ->
            (int) stores.stream().filter(Target::isRunning).count()),
        client::close);
  }

  /** PD changes the state of a lost store only after 10 s, which would mark the loss too late. */
  static boolean isRunning(StoreStatus store) {
    return RUNNING.contains(store.getStore().getState())
        && !(store.getUnresponsive() && store.getSilenceMs() >= RECONNECT_MILLIS);
  }

  /** Connects by etcd's API, and checks that a server responds. */
  static Target etcd(String addresses, ConnectionOptions connection, List<String> jvmOptions) {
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
        own(EtcdYcsb.class, connection.properties(), jvmOptions),
        () -> new EtcdStore(addresses, connection),
        store::members,
        store::close);
  }

  /** Returns another system, by a YCSB binding or by a client in bench/peers. */
  static Target other(YcsbBinding binding) throws IOException {
    return new Target(
        binding.type(),
        binding.extendsDb() ? binding : PeerYcsb.around(binding),
        () -> AsyncStore.of(binding),
        () -> CompletableFuture.failedFuture(new UnsupportedOperationException()),
        () -> {});
  }

  private static YcsbBinding own(
      Class<? extends RecordBinding> type, Map<String, String> properties, List<String> options) {
    List<String> all = new ArrayList<>(options);
    all.add(0, "-Dlogback.configurationFile=quorate-quiet-logback.xml");
    return new YcsbBinding(type.getName(), YcsbBinding.ownClassPath(), all, properties);
  }

  @Override
  public void close() {
    onClose.run();
  }
}
