package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate put}. */
@Command(name = "put", description = "Sets the value of a key, and prints the new revision.")
public final class PutCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "The value. - reads the bytes from standard input.")
  private String value = "";

  @Option(names = "--prev", description = "Also print the previous value of the key.")
  private boolean previous;

  @Option(
      names = "--lease",
      paramLabel = "ID",
      defaultValue = "0",
      description = "Id of the lease to attach the key to, in hexadecimal. 0: no lease.")
  private String lease = "0";

  @Mixin
  private TtlOption ttl = new TtlOption();

  @Mixin
  private DeadlineOptions deadline = new DeadlineOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    Bytes to = value(cluster, value);
    PutOptions plain = deadline.addTo(ttl.options().withLease(LeaseCommand.id(lease)));
    PutOptions options = previous ? plain.withPrevious() : plain;
    return cluster.withClient(client -> {
      PutResult result = client.put(cluster.bytes(key), to, options).join();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", result.revision());
      result.previous().ifPresent(kv -> json.put("previous", cluster.json(kv)));
      output.print(json, out -> {
        out.println("OK, revision " + result.revision());
        result.previous().ifPresent(kv -> out.println("before: " + cluster.text(kv.value())));
      });
      return ExitCode.OK;
    });
  }

  /** Converts a value of the command line; {@code -} reads standard input. */
  static Bytes value(ClientOptions cluster, String argument) {
    return argument.equals("-") ? standardInput() : cluster.bytes(argument);
  }

  private static Bytes standardInput() {
    try {
      return Bytes.wrap(System.in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
