package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.NumberResult;
import io.quorate.client.Operation;
import io.quorate.model.Bytes;
import io.quorate.model.NumberChange;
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
  private DeadlineOptions deadline = new DeadlineOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  abstract NumberChange.Kind kind();

  @Override
  public Integer call() {
    Bytes changed = cluster.bytes(key);
    return cluster.withClient(client -> {
      NumberResult result = client
          .blocking()
          .execute(new Operation.TimedUpdate(
              changed, new NumberChange(kind(), operand), deadline.ofNumber()));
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
    NumberChange.Kind kind() {
      return NumberChange.Kind.ADD;
    }
  }

  @Command(
      name = "min",
      description = "Lowers the number at a key to at most the given one, and prints the result.")
  public static final class Min extends NumberCommand {
    @Override
    NumberChange.Kind kind() {
      return NumberChange.Kind.MIN;
    }
  }

  @Command(
      name = "max",
      description = "Raises the number at a key to at least the given one, and prints the result.")
  public static final class Max extends NumberCommand {
    @Override
    NumberChange.Kind kind() {
      return NumberChange.Kind.MAX;
    }
  }
}
