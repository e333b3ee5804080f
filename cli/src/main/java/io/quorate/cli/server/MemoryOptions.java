package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.memory.MemoryBudget.Role;
import picocli.CommandLine.Option;

/** Option for the memory of a process. Filled in by picocli. */
public final class MemoryOptions {
  /** Environment variable for processes without the option. */
  public static final String VARIABLE = "QUORATE_MEMORY";

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      defaultValue = "${env:" + VARIABLE + ":-0}",
      converter = Quantities.Size.class,
      description = {
        "Memory of this process, for example 2GiB. It determines the heap, buffers, database caches and open files.",
        "Default: QUORATE_MEMORY, else a share of the machine's or container's memory: half for a server or store, an eighth for a"
            + " placement driver, a quarter for 'dev'."
      })
  private long bytes;

  /** Returns the memory in bytes. */
  public long total(Role role) {
    return bytes > 0 ? bytes : role.defaultBytes(ProcessMemory.machineBytes());
  }
}
