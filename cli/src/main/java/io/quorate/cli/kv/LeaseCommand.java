package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.text.Quantities;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Lease;
import io.quorate.client.lease.LeaseLoss;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.lease.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate lease …}. */
@Command(
    name = "lease",
    description = {
      "Grant, keep alive and revoke leases. Keys attached to a lease are deleted with it.",
      "Lease ids are hexadecimal."
    })
public final class LeaseCommand implements Runnable {
  private static final int HEX = 16;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a command is missing: grant, revoke, keep-alive, timetolive or list");
  }

  /** Parses a lease id from the command line. */
  static long id(String text) {
    try {
      return Long.parseUnsignedLong(text, HEX);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a lease id: use up to 16 hexadecimal digits", e);
    }
  }

  private static String text(long id) {
    return Long.toHexString(id);
  }

  private static Map<String, Object> json(long id) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", id);
    json.put("id_hex", text(id));
    return json;
  }

  @Command(name = "grant", description = "Grants a lease and prints its id and TTL.")
  int grant(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(
              paramLabel = "TTL",
              converter = Quantities.Seconds.class,
              description =
                  "TTL in seconds, or a duration such as 5m. The minimum is 2 seconds, more than 9000000000 is rejected.")
          long ttl,
      @Option(
              names = "--id",
              paramLabel = "ID",
              defaultValue = "0",
              description = "Unused lease id. Default: chosen by the cluster.")
          String id) {
    Lease lease =
        cluster.withClient(client -> client.leases().grant(ttl, id(id)).join());
    Map<String, Object> json = json(lease.id());
    json.put("ttl", lease.ttlSeconds());
    json.put("revision", lease.revision());
    output.print(
        json, out -> out.println("lease " + text(lease.id()) + ", " + lease.ttlSeconds() + " s"));
    return ExitCode.OK;
  }

  @Command(
      name = "revoke",
      description = "Revokes a lease. All its keys are deleted when the command returns.")
  int revoke(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ID", description = "Lease id.") String id) {
    cluster.withClient(client -> client.leases().revoke(id(id)).join());
    output.print(json(id(id)), out -> out.println("lease " + text(id(id)) + " revoked"));
    return ExitCode.OK;
  }

  @Command(
      name = "keep-alive",
      description = {
        "Keeps a lease alive until interrupted (Ctrl-C). Then the lease expires after its TTL.",
        "Exits with 1 if the lease does not exist or is lost."
      })
  int keepAlive(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ID", description = "Lease id.") String id,
      @Option(names = "--once", description = "Send one keep-alive and exit.") boolean once) {
    return cluster.withClient(client -> {
      long lease = id(id);
      long ttl = client.leases().keepAliveOnce(lease).join();
      Map<String, Object> json = json(lease);
      json.put("ttl", ttl);
      output.print(
          json,
          out -> out.println(
              ttl == 0
                  ? "lease " + text(lease) + " does not exist"
                  : "lease " + text(lease) + " kept alive, " + ttl + " s"));
      return ttl == 0 ? ExitCode.NO : once ? ExitCode.OK : keep(client, lease, output);
    });
  }

  private static int keep(QuorateClient client, long lease, Output output) {
    Session session = client.leases().keepAlive(lease).join();
    LeaseLoss why = session.lost().join();
    Map<String, Object> json = json(lease);
    json.put("lost", why.name().toLowerCase(java.util.Locale.ROOT));
    output.print(
        json,
        out -> out.println("lease " + text(lease)
            + (why == LeaseLoss.GONE
                ? " expired or was revoked"
                : " may have expired: no response within its TTL")));
    return ExitCode.NO;
  }

  @Command(
      name = "timetolive",
      description =
          "Prints the remaining TTL of a lease. Exits with 1 if the lease does not exist.")
  int timeToLive(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "ID", description = "Lease id.") String id,
      @Option(names = "--keys", description = "Also print the keys of the lease.") boolean keys) {
    LeaseStatus status =
        cluster.withClient(client -> client.leases().timeToLive(id(id), keys).join());
    Map<String, Object> json = json(status.id());
    json.put("ttl", status.ttlSeconds());
    json.put("granted_ttl", status.grantedTtlSeconds());
    if (keys) {
      json.put("keys", status.keys().stream().map(cluster::text).toList());
    }
    output.print(json, out -> {
      if (status.exists()) {
        out.println("lease " + text(status.id()) + ", " + status.ttlSeconds() + " s left of "
            + status.grantedTtlSeconds() + " s");
        status.keys().forEach(key -> out.println(cluster.text(key)));
      } else {
        out.println("lease " + text(status.id()) + " does not exist");
      }
    });
    return status.exists() ? ExitCode.OK : ExitCode.NO;
  }

  @Command(name = "list", description = "Prints the ids of all leases.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    List<Long> all = cluster.withClient(client -> client.leases().list().join());
    output.print(
        all.stream().map(LeaseCommand::json).toList(),
        out -> all.forEach(id -> out.println(text(id))));
    return ExitCode.OK;
  }
}
