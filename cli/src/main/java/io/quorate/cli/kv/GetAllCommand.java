package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate get-all}. */
@Command(
    name = "get-all",
    description =
        "Prints keys with their values at one revision. Exits with 1 if one does not exist.")
public final class GetAllCommand implements Callable<Integer> {
  @Parameters(arity = "1..*", paramLabel = "KEY", description = "The keys.")
  private List<String> keys = new ArrayList<>();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    List<Bytes> wanted = keys.stream().map(cluster::bytes).toList();
    return cluster.withClient(client -> {
      Map<Bytes, KeyValue> found = client.getAll(wanted).join();
      output.print(
          Map.of("kvs", found.values().stream().map(cluster::json).toList()),
          out -> found
              .values()
              .forEach(
                  kv -> out.println(cluster.text(kv.key()) + "\t" + cluster.text(kv.value()))));
      return found.keySet().containsAll(wanted) ? ExitCode.OK : ExitCode.NO;
    });
  }
}
