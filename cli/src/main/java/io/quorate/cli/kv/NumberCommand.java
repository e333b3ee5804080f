package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.BlockingClient;
import io.quorate.client.NumberResult;
import io.quorate.model.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate add}, {@code min} and {@code max}. */
public abstract class NumberCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key. Its value is a decimal number of 64 bits.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "NUMBER",
      description = "The operand. A missing key receives it.")
  private long operand;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  abstract NumberResult send(BlockingClient client, Bytes key, long operand);

  @Override
  public Integer call() {
    Bytes changed = cluster.bytes(key);
    return cluster.withClient(client -> {
      NumberResult result = send(client.blocking(), changed, operand);
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", result.revision());
      json.put("number", result.value());
      output.print(json, out -> out.println(result.value()));
      return ExitCode.OK;
    });
  }

  @Command(name = "add", description = "Adds to the number at a key, and prints the sum.")
  public static final class Add extends NumberCommand {
    @Override
    NumberResult send(BlockingClient client, Bytes key, long operand) {
      return client.add(key, operand);
    }
  }

  @Command(
      name = "min",
      description = "Lowers the number at a key to at most the given one, and prints the result.")
  public static final class Min extends NumberCommand {
    @Override
    NumberResult send(BlockingClient client, Bytes key, long operand) {
      return client.min(key, operand);
    }
  }

  @Command(
      name = "max",
      description = "Raises the number at a key to at least the given one, and prints the result.")
  public static final class Max extends NumberCommand {
    @Override
    NumberResult send(BlockingClient client, Bytes key, long operand) {
      return client.max(key, operand);
    }
  }
}
