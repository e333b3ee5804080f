package io.quorate.lab.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.cli.option.ConnectionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Three servers of one build, and a client of etcd's API. Only {@link #send} is thread-safe. */
final class RestartedCluster implements AutoCloseable {
  private static final int KEYS = 5000;
  private static final int VALUE_BYTES = 1000;

  private final ServerProcesses servers;
  private final List<String> program;
  private final List<Double> restartSeconds = new ArrayList<>();
  private volatile EtcdStore client;

  RestartedCluster(Path directory, int basePort, List<String> program) throws IOException {
    this.servers = new ServerProcesses(Files.createDirectory(directory), basePort);
    this.program = program;
    this.client = new EtcdStore(servers.initialAddresses(), new ConnectionOptions());
  }

  void start() throws IOException {
    servers.startInitial(program);
    reconnect();
  }

  /** Replaces the client, whose connections move to another server when theirs is down. */
  void reconnect() {
    client.close();
    client = new EtcdStore(servers.initialAddresses(), new ConnectionOptions());
  }

  /** Sends a get or a conditional update, as the seed decides. */
  CompletableFuture<?> send(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] key = ("key" + random.nextInt(KEYS)).getBytes(UTF_8);
    if (random.nextBoolean()) {
      return client.get(key);
    }
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return client.tryModify(key, previous -> value);
  }

  void restart(int server) throws IOException {
    servers.stop(server);
    long start = System.nanoTime();
    servers.start(server, program);
    servers.awaitReady(server);
    restartSeconds.add((System.nanoTime() - start) / 1e9);
  }

  /** Returns the median time from the start of a process until it was ready. */
  double restartSeconds() {
    return restartSeconds.stream().sorted().toList().get(restartSeconds.size() / 2);
  }

  @Override
  public void close() {
    client.close();
    servers.close();
  }
}
