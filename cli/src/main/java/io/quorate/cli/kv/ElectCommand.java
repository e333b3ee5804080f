package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Interruption;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.text.Quantities;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.Loss;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code quorate elect}. The main thread waits. Leaders are printed on the client's callback
 * threads.
 */
@Command(
    name = "elect",
    description = {
      "Campaigns with a value, prints the key and its fencing token once elected, and stays leader until interrupted.",
      "With --listen: prints each new leader until interrupted. Exits with 1 if the leadership is lost."
    })
public final class ElectCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the election.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "Value that the leader publishes.")
  private Optional<String> value = Optional.empty();

  @Option(
      names = {"-l", "--listen"},
      description = "Only print the leaders.")
  private boolean listen;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      description =
          "TTL of the leader's lease: the others wait this long after this process dies. Default: ${DEFAULT-VALUE}.")
  private long ttl;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (listen == value.isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "set either a value to campaign with or --listen");
    }
    return cluster.withClient(client -> {
      Election election = new Election(client, cluster.bytes(name));
      return listen ? follow(election) : lead(client, election, value.orElseThrow());
    });
  }

  private int lead(QuorateClient client, Election election, String proposal) {
    Session session = client.leases().session(ttl).join();
    try (Interruption interruption = Interruption.of(session)) {
      Held held = election.campaign(session, cluster.bytes(proposal)).join();
      Map<String, Object> json = new LinkedHashMap<>();
      cluster.put(json, "key", held.key());
      json.put("token", held.fencingToken());
      cluster.put(json, "value", cluster.bytes(proposal));
      output.print(
          json,
          out ->
              out.println(cluster.text(held.key()) + "\t" + held.fencingToken() + "\t" + proposal));
      Loss why = held.lost().join();
      if (interruption.isRequested()) {
        return ExitCode.OK;
      }
      String words = why.name().toLowerCase(Locale.ROOT);
      output.print(Map.of("lost", words), out -> out.println("lost: " + words.replace('_', ' ')));
      return ExitCode.NO;
    } finally {
      session.close();
    }
  }

  private int follow(Election election) {
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    Consumer<Optional<KeyValue>> printer = leader -> {
      try {
        print(leader);
      } catch (RuntimeException e) {
        // An observer outlives the exceptions of its listener, but a closed output ends the
        // command.
        ended.completeExceptionally(e);
      }
    };
    CachedPrefix observed =
        election.observe(printer, ended::completeExceptionally).join();
    try {
      return ended.join();
    } finally {
      observed.close();
    }
  }

  private void print(Optional<KeyValue> leader) {
    if (leader.isEmpty()) {
      output.print(Map.of("leader", false), out -> out.println("no leader"));
      return;
    }
    KeyValue kv = leader.get();
    Map<String, Object> json = new LinkedHashMap<>();
    cluster.put(json, "key", kv.key());
    json.put("token", kv.createRevision());
    cluster.put(json, "value", kv.value());
    output.print(
        json,
        out -> out.println(
            cluster.text(kv.key()) + "\t" + kv.createRevision() + "\t" + cluster.text(kv.value())));
  }
}
