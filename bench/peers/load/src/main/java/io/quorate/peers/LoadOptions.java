package io.quorate.peers;

import java.util.List;
import picocli.CommandLine.Option;

/** Load options that do not depend on the system. */
public final class LoadOptions {
  /** Type of the operation. */
  public enum Operation {
    /** Writes each key once. */
    LOAD,
    /** Writes random keys. */
    PUT,
    /** Reads random keys linearizably. */
    GET,
    /** Writes random keys. Each write ends when a watch over all keys returns its event. */
    WATCH
  }

  /** How a client waits for its operation. */
  public enum Mode {
    /** Continues on the thread that completes the operation. */
    ASYNC,
    /** Blocks a thread per client. */
    THREADS
  }

  @Option(
      names = "--op",
      required = true,
      split = ",",
      description = "one or more of ${COMPLETION-CANDIDATES}, in this order")
  List<Operation> operations;

  @Option(
      names = "--clients",
      defaultValue = "64",
      split = ",",
      description = "concurrent operations, one run for each number (${DEFAULT-VALUE})")
  List<Integer> clients;

  @Option(
      names = "--jit",
      defaultValue = "0",
      description =
          "seconds with the most clients before an operation's first run" + " (${DEFAULT-VALUE})")
  int jitSeconds;

  @Option(
      names = "--mode",
      defaultValue = "ASYNC",
      description = "one of ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
  Mode mode;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "seconds to measure (${DEFAULT-VALUE})")
  int seconds;

  @Option(
      names = "--warmup",
      defaultValue = "5",
      description = "warm-up seconds (${DEFAULT-VALUE})")
  int warmupSeconds;

  @Option(
      names = "--keys",
      defaultValue = "100000",
      description = "number of keys (${DEFAULT-VALUE})")
  int keys;

  @Option(
      names = "--value-bytes",
      defaultValue = "256",
      description = "value size (${DEFAULT-VALUE})")
  int valueBytes;

  @Option(names = "--long-keys", description = "keys of about 85 bytes with a common prefix")
  boolean longKeys;

  @Option(names = "--zipfian", description = "draw keys with YCSB's zipfian distribution")
  boolean zipfian;

  @Option(names = "--pids", split = ",", description = "ids of the server processes to measure")
  List<Long> pids = List.of();

  @Option(
      names = "--seed",
      defaultValue = "0",
      description = "random seed of the keys; 0 draws other keys in each run (${DEFAULT-VALUE})")
  long seed;

  @Option(
      names = "--ready-seconds",
      defaultValue = "60",
      description = "maximum time to wait for the servers (${DEFAULT-VALUE})")
  int readySeconds;

  @Option(
      names = "--max-errors",
      defaultValue = "1000",
      description = "maximum number of errors (${DEFAULT-VALUE})")
  int maxErrors;

  /** Returns the number of keys. */
  public int keys() {
    return keys;
  }
}
