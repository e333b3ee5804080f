package io.quorate.cli.option;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.text.RawText;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.json.KeyJson;
import io.quorate.client.json.TupleText;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options that all client commands share: the connection, and the notation of keys. Filled in by
 * picocli.
 */
public final class ClientOptions {
  @Mixin
  private ConnectionOptions connection = new ConnectionOptions();

  @Option(names = "--hex", description = "Keys and values are given and printed in hexadecimal.")
  private boolean hex;

  @Option(
      names = "--tuple",
      description =
          "Keys and values in parentheses are tuples, such as '(\"app\", 7)'. Tuples are printed in this form.")
  private boolean tuple;

  /** Null until the command has begun to write. */
  private volatile @Nullable String written;

  public Duration timeout() {
    return connection.timeout();
  }

  /** Returns the addresses of the cluster, separated by commas. */
  public String pd() {
    return connection.pd();
  }

  public TransportConfig transport() {
    return connection.transport();
  }

  public boolean isHex() {
    return hex;
  }

  /** Runs a function with a client of the cluster. */
  public <T> T withClient(Function<QuorateClient, T> work) {
    return withClient(connection.pd(), connection.login(), namespace(), work);
  }

  /** Returns the selected namespace; empty if it is that of the user. */
  public String namespace() {
    return connection.namespace();
  }

  /** Runs a function with a client of the user's own namespace, whichever is selected. */
  public <T> T withOperator(Function<QuorateClient, T> work) {
    return withClient(connection.pd(), connection.login(), "", work);
  }

  /**
   * Runs a function with a client of the selected namespace.
   *
   * @param operator whether {@code --all-namespaces} has selected the user's own instead
   */
  public <T> T withClientOrOperator(boolean operator, Function<QuorateClient, T> work) {
    return operator ? withOperator(work) : withClient(work);
  }

  /** Work for all namespaces that ends when its thread is interrupted. */
  public interface Endless {
    void run(QuorateClient operator) throws InterruptedException;
  }

  /** Runs the work with the operator's client, and returns the exit code. */
  public int forAllNamespaces(Endless work) {
    return withOperator(operator -> {
      try {
        work.run(operator);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return ExitCode.OK;
    });
  }

  /**
   * Runs a function with a client of the selected namespace, which is created if it does not exist.
   */
  public <T> T withNewNamespace(Function<QuorateClient, T> work) {
    return withOperator(client -> namespace().isEmpty()
        ? work.apply(client)
        : new NamespaceCopies(client).fill(namespace(), work));
  }

  /** Runs the work with a client of another cluster, with the same timeouts and certificates. */
  public <T> T withClient(
      String pd, String user, String namespace, Function<QuorateClient, T> work) {
    try (QuorateClient client = connection.open(pd, user, namespace)) {
      return work.apply(client);
    } catch (RuntimeException e) {
      Failure failure = Failure.of(e);
      String state = written;
      if (state != null) {
        throw new CommandFailedException(failure.afterWrites(state));
      }
      boolean ofCluster = e instanceof QuorateException
          || e instanceof PlacementException
          || e instanceof CompletionException;
      // A server whose certificate is wrong runs.
      throw ofCluster
              && failure.exitCode() == ExitCode.UNAVAILABLE
              && !failure.message().contains("certificate")
          ? new CommandFailedException(new Failure(
              failure.message() + "; check that the cluster is running and that --pd " + pd
                  + " is right",
              failure.exitCode()))
          : e;
    }
  }

  /**
   * Records that the command has begun to write. A later failure of {@link #withClient} then has no
   * exit code that means "nothing was written". Thread-safe.
   *
   * @param state ends the message of such a failure: what has been written, and what to do
   */
  public void markWritten(String state) {
    written = state;
  }

  /** Runs a function with a client of the placement drivers. */
  public <T> T withPlacement(Function<PlacementClient, T> work) {
    return withClient(client -> work.apply(client.placement()));
  }

  /** Converts a key or value from the command line. */
  public Bytes bytes(String text) {
    return tuple && text.startsWith("(") ? TupleText.parse(text) : bytes(text, hex);
  }

  /** Returns the keys with a prefix. With {@code --tuple} that of a tuple is its subspace. */
  public KeyRange startingWith(Bytes prefix) {
    return tuple ? TupleText.startingWith(prefix) : KeyRange.prefix(prefix);
  }

  public static Bytes bytes(String text, boolean hex) {
    if (!hex) {
      return Bytes.wrap(RawText.encode(text));
    }
    try {
      return Bytes.fromHex(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not hexadecimal, which --hex requires", e);
    }
  }

  /** Formats bytes for display: as text if they are printable. */
  public String text(Bytes bytes) {
    return asTuple(bytes).orElseGet(() -> hex ? bytes.toHex() : bytes.toString());
  }

  private Optional<String> asTuple(Bytes bytes) {
    return tuple ? TupleText.format(bytes) : Optional.empty();
  }

  /** Formats a value for {@code get}, which prints it unchanged even if it is not printable. */
  public Bytes raw(Bytes bytes) {
    return asTuple(bytes).map(Bytes::utf8).orElseGet(() -> hex ? Bytes.utf8(bytes.toHex()) : bytes);
  }

  public Map<String, Object> json(KeyValue kv) {
    return KeyJson.of(kv, this::put);
  }

  /**
   * Adds bytes as text under {@code name} if they are UTF-8, otherwise in hexadecimal under
   * {@code name_hex}.
   */
  public void put(Map<String, Object> object, String name, Bytes bytes) {
    asTuple(bytes).ifPresent(text -> object.put(name + "_tuple", text));
    if (hex) {
      object.put(name, bytes.toHex());
      return;
    }
    BytesWriter.TEXT.put(object, name, bytes);
  }
}
