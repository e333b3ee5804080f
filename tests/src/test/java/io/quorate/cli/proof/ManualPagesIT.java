package io.quorate.cli.proof;

import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the pages of the manual that lead through a task, with other ports. */
@StartsProcesses
class ManualPagesIT {
  private final int port = FreeBase.port();

  @TempDir
  Path directory;

  @Test
  void anEmptyClusterGetsASecuredTenant() throws IOException, InterruptedException {
    ManualPage.run(
        ManualPage.commands("secure-tenant.md")
            .replaceAll("\\b2379\\b", String.valueOf(port))
            .replaceAll("\\b2380\\b", String.valueOf(port + 1))
            .replaceAll("\\b2479\\b", String.valueOf(port + 2)),
        directory);
  }

  /**
   * The machines are ports, and the new package is the running build. {@code bench/upgrade} starts
   * from a released one.
   */
  @Test
  void threeServersAreReplacedOneByOne() throws IOException, InterruptedException {
    String machines = String.format(Locale.ROOT, """
        declare -A client=([m1]=%d [m2]=%d [m3]=%d) pid
        peer() { echo "http://127.0.0.1:$((${client[$1]} + 1))"; }
        all=127.0.0.1:${client[m1]},127.0.0.1:${client[m2]},127.0.0.1:${client[m3]}
        start() {
          quorate server run --name $1 --data-dir $1 --initial-cluster m1=$(peer m1),m2=$(peer m2),m3=$(peer m3) \\
            --listen-peer-urls $(peer $1) --listen-client-urls http://127.0.0.1:${client[$1]} 2>>$1.log &
          pid[$1]=$!
        }
        scp() { :; }
        ssh() { local name=${1#root@}; kill ${pid[$name]}; wait ${pid[$name]} || true; start $name; restarted+=$name; }
        for server in m1 m2 m3; do start $server; done
        for server in m1 m2 m3; do
          until curl -fs http://127.0.0.1:${client[$server]}/readyz; do sleep 0.2; done
        done
        etcdctl --endpoints $all put greeting hello
        """, port, port + 2, port + 4);
    String steps = ManualPage.commands("upgrade.md")
        .replace("m1:2379,m2:2379,m3:2379", "$all")
        .replace("$server:2379", "127.0.0.1:${client[$server]}");
    String checks = """
        [ $restarted = m1m2m3 ]
        etcdctl --endpoints $all get greeting | grep hello
        """;
    ManualPage.run(machines + steps + checks, directory);
  }
}
