package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.RangeOfKeys;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.model.KeyRange;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate del}. */
@Command(
    name = "del",
    description =
        "Deletes a key or a range, and prints the number of deleted keys. Exits with 1 if no key was deleted.")
public final class DelCommand implements Callable<Integer> {
  @Mixin
  private RangeOfKeys keys = new RangeOfKeys();

  @Option(names = "--prev", description = "Also print the deleted keys and values.")
  private boolean previous;

  @Option(
      names = "--all-keys",
      description = "Delete all keys. Without it, an empty prefix is refused.")
  private boolean allKeys;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    DeleteOptions options = previous ? DeleteOptions.DEFAULT.withPrevious() : DeleteOptions.DEFAULT;
    KeyRange range = keys.toDelete(cluster, allKeys);
    return cluster.withClient(client -> {
      DeleteResult result = client.deleteRange(range, options).join();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", result.revision());
      json.put("deleted", result.deleted());
      if (previous) {
        json.put("previous", result.previous().stream().map(cluster::json).toList());
      }
      output.print(json, out -> {
        out.println(result.deleted());
        result
            .previous()
            .forEach(kv -> out.println(cluster.text(kv.key()) + "\t" + cluster.text(kv.value())));
      });
      return result.deleted() > 0 ? ExitCode.OK : ExitCode.NO;
    });
  }
}
