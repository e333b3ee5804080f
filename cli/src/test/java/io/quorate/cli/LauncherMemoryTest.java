package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.text.Quantities;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.MemoryBudget.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the launcher calculates the same sizes as {@link MemoryBudget}. The launcher must set
 * the heap size before the JVM starts.
 */
class LauncherMemoryTest {
  private static final long MB = 1 << 20;
  private static final int MACHINES = 150;

  @TempDir
  private Path directory;

  private static List<String> lines(Map<String, String> environment, String commands)
      throws Exception {
    Launcher.Ended ended = Launcher.shell(environment, commands);
    assertThat(ended.exitCode()).as(ended.output()).isZero();
    return ended.output().lines().toList();
  }

  private static List<String> lines(String commands) throws Exception {
    return lines(Map.of(), commands);
  }

  private static void assertSameSplit(String kind, Role role, LongFunction<MemoryBudget> rule)
      throws Exception {
    List<String> expected = new ArrayList<>();
    StringBuilder commands = new StringBuilder();
    for (long i = 1; i <= MACHINES; i++) {
      long machine = 7 * i * i;
      commands.append("split_memory " + kind + " 0 " + machine + "\n");
      expected.add(line(rule.apply(role.defaultBytes(machine * MB))));
      long reported = role.leastBytes() / MB + machine - 7;
      commands.append("split_memory " + kind + " " + reported + " 0\n");
      expected.add(line(rule.apply(reported * MB)));
    }
    assertThat(lines(commands.toString())).isEqualTo(expected);
  }

  private static String line(MemoryBudget budget) {
    return budget.total() / MB + " " + budget.heap() / MB + " " + budget.direct() / MB;
  }

  @Test
  void launcherAndProcessDivideMemoryAlike() throws Exception {
    assertSameSplit("store", Role.STORE, MemoryBudget::ofStore);
    assertSameSplit("pd", Role.PLACEMENT_DRIVER, MemoryBudget::ofPlacementDriver);
    assertSameSplit("gateway", Role.GATEWAY, MemoryBudget::ofGateway);
    assertSameSplit("dev", Role.LOCAL_CLUSTER, total -> MemoryBudget.ofLocalCluster(total, 3));
  }

  /** The JVM here prints its options, and refuses the cache in a first heap of 8 MiB. */
  @Test
  void theCacheIsUsedOnlyWithAHeapThatHoldsIt() throws Exception {
    List<String> options =
        lines(Map.of("ROOT", directory.toString(), "SCRIPT", Launcher.SCRIPT.toString()), """
        cd "$ROOT" && mkdir -p bin lib cache jdk/bin && cp "$SCRIPT" bin
        touch -t 200001010000 lib/quorate-cli-1.jar
        echo 'JAVA_VERSION="25"' > jdk/release
        cat > jdk/bin/java <<'END'
        #!/bin/sh
        case "$*" in *AOTCache*-Xms8m*) exit 1 ;; esac
        echo "$@"
        END
        chmod +x jdk/bin/java
        touch "$(target=cache java_home=jdk learned learned)"
        export QUORATE_JAVA_HOME=$ROOT/jdk
        for own in '' -Xms64m -Xms8m; do QUORATE_JAVA_OPTS=$own bin/quorate status; done
        """);
    assertThat(options.get(0)).contains("-XX:AOTCache=", "-XX:MinHeapSize=32m");
    assertThat(options.get(1)).contains("-XX:AOTCache=").doesNotContain("MinHeapSize");
    assertThat(options.get(2)).contains("-Xms8m").doesNotContain("-XX:AOTCache=");
  }

  @Test
  void launcherReadsSizesAsOptionsDo() throws Exception {
    List<String> sizes = List.of("2GiB", "2g", "512 MiB", "0700m", "1048576KiB", "3145728");
    StringBuilder commands = new StringBuilder();
    sizes.forEach(size -> commands.append("mebibytes '" + size + "'\n"));
    assertThat(lines(commands.toString()))
        .isEqualTo(sizes.stream()
            .map(size -> Long.toString(Quantities.bytes(size) / MB))
            .toList());
    assertThat(lines("mebibytes lots; mebibytes -1; mebibytes 1,5g; mebibytes ''"))
        .containsOnly("0");
  }

  @Test
  void commandLineWinsOverFileAndFileOverEnvironment() throws Exception {
    Path file = Files.writeString(
        directory.resolve("store.properties"),
        "# memory=1g\nmemory-of-another = 9g\n  memory = 3GiB\r\nlisten=127.0.0.1:1");
    Map<String, String> environment = Map.of("QUORATE_MEMORY", "5g");
    String config = " --config '" + file + "'";
    assertThat(lines(
            environment,
            "mebibytes \"$(asked_memory store run --memory 2g" + config + ")\"\n"
                + "mebibytes \"$(asked_memory store run" + config + " --memory=4g)\"\n"
                + "mebibytes \"$(asked_memory store run" + config + ")\"\n"
                + "mebibytes \"$(asked_memory store run)\""))
        .containsExactly("2048", "4096", "3072", "5120");
  }

  private void write(String file, String text) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private String machineMemory() throws Exception {
    return lines("machine_memory '" + directory + "'").get(0);
  }

  @Test
  void limitsOfTheControlGroupAndOfThoseAroundItCount() throws Exception {
    write("proc/meminfo", "MemTotal:       16777216 kB\nMemFree:  1 kB\n");
    assertThat(machineMemory()).isEqualTo("16384");
    write("proc/self/cgroup", "0::/system.slice/quorate.service\n");
    write("sys/fs/cgroup/system.slice/quorate.service/memory.max", "max\n");
    assertThat(machineMemory()).isEqualTo("16384");
    write("sys/fs/cgroup/system.slice/memory.max", "4294967296\n");
    assertThat(machineMemory()).isEqualTo("4096");
    write("sys/fs/cgroup/system.slice/quorate.service/memory.max", "2147483648\n");
    assertThat(machineMemory()).isEqualTo("2048");
  }

  @Test
  void aContainersLimitCountsWithControlGroupsOfVersion1() throws Exception {
    write("proc/meminfo", "MemTotal:       16777216 kB\n");
    // The path is that of the host. The container contains only the directory of its own group.
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/f00\n4:memory:/docker/f00\n0::/\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    assertThat(machineMemory()).isEqualTo("16384");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824\n");
    assertThat(machineMemory()).isEqualTo("1024");
  }
}
