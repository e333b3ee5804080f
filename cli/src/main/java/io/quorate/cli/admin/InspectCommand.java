package io.quorate.cli.admin;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.json.BytesWriter;
import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.placement.cluster.ChangeAuth;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.storage.RegionReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate inspect}. Prints one record per line. */
@Command(
    name = "inspect",
    sortOptions = false,
    description = {
      "Reads the data directory of a stopped store or placement driver without changing it.",
      "Prints the Raft state of each region, or with an option the log of a region or the versions of a key.",
      "Exits with 1 if there is no such record, and with 6 if the directory is in use or corrupt."
    })
public final class InspectCommand implements Callable<Integer> {
  private static final int CONTENT_CHARS_MAX = 2000;

  @Parameters(paramLabel = "DIR", description = "The --data-dir of the process.")
  private Path directory = Path.of("");

  @Option(
      names = "--log",
      paramLabel = "REGION",
      description = "Print the Raft log of this region. The log of a placement driver is 1.")
  private @Nullable Long log;

  @Option(
      names = "--from",
      paramLabel = "INDEX",
      description = "First index to print with --log. Default: the newest entries are printed.")
  private @Nullable Long from;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Print the versions of this key, the newest first.")
  private @Nullable String key;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum number of log entries or versions. Default: ${DEFAULT-VALUE}.")
  private int limit;

  @Option(
      names = "--hex",
      description = "Keys and values are given and printed in hexadecimal, except in log entries.")
  private boolean hex;

  @Mixin
  private Output output = new Output();

  private long printed;

  @Override
  public Integer call() {
    if ((log != null && key != null) || (from != null && log == null) || limit < 1) {
      throw new IllegalArgumentException(
          "use either --log, with or without --from, or --key; --limit must be at least 1");
    }
    try (DatabaseReader database = DatabaseReader.open(directory)) {
      Optional<RegionReader> regions = RegionReader.of(database);
      if (key != null) {
        printVersions(
            regions.orElseThrow(() -> new IllegalArgumentException(
                "a placement driver stores no keys: name the directory of a store")),
            ClientOptions.bytes(key, hex));
      } else if (log != null) {
        printLog(database, new GroupId(log), regions.isPresent());
      } else {
        database.groups().forEach(group -> printGroup(group, database.state(group), regions));
      }
      if (database.logLoss().isPresent()) {
        throw new CommandFailedException(
            new Failure(database.logLoss().get(), ExitCode.NOT_STARTED));
      }
    } catch (IllegalStateException e) {
      throw new CommandFailedException(
          new Failure(String.valueOf(e.getMessage()), ExitCode.NOT_STARTED));
    }
    return printed > 0 ? ExitCode.OK : ExitCode.NO;
  }

  private void printGroup(
      GroupId group, DatabaseReader.GroupState state, Optional<RegionReader> regions) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(regions.isPresent() ? "region" : "group", group.value());
    fields.put("term", state.term());
    state.vote().ifPresent(vote -> fields.put("voted_for", vote.store()));
    fields.put("first_index", state.firstIndex());
    fields.put("last_index", state.lastIndex());
    state.snapshot().ifPresent(snapshot -> {
      fields.put("snapshot_index", snapshot.index());
      fields.put("snapshot_term", snapshot.term());
      fields.put("snapshot_voters", stores(snapshot.membership().voters()));
    });
    regions.map(reader -> reader.replica(new RegionId(group.value()))).ifPresent(replica -> {
      fields.put("applied_index", replica.applied());
      fields.put("revision", replica.revision());
      fields.put("gc_safe_point", replica.safePoint());
      fields.put(
          "state",
          switch (replica.state()) {
            case HELD -> "normal";
            case CORRUPT -> "corrupt";
            default -> replica.state().name().toLowerCase(Locale.ROOT);
          });
      replica.descriptor().ifPresent(region -> {
        fields.put("epoch", region.epoch().toString());
        fields.put(
            "stores", region.peers().stream().map(peer -> peer.store().value()).toList());
        put(fields, "start", region.range().start());
        put(fields, "end", region.range().end());
      });
    });
    print(fields);
  }

  private void printLog(DatabaseReader database, GroupId group, boolean store) {
    DatabaseReader.GroupState state = database.state(group);
    long first = Math.max(state.firstIndex(), from == null ? state.lastIndex() - limit + 1 : from);
    for (long index = first; index <= state.lastIndex() && printed < limit; index++) {
      Optional<DatabaseReader.Entry> found = database.entry(group, index);
      if (found.isEmpty()) {
        throw new IllegalStateException("log entry " + index + " is missing: skip it with --from");
      }
      DatabaseReader.Entry entry = found.get();
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("index", entry.index());
      fields.put("term", entry.term());
      fields.put("bytes", entry.data().length());
      entry.membership().ifPresent(members -> {
        fields.put("voters", stores(members.voters()));
        fields.put("learners", stores(members.learners()));
      });
      if (!entry.data().isEmpty()) {
        String content = content(entry.data(), store).replaceAll("\\s*\\R\\s*", " ");
        fields.put(
            "content",
            output.isJson() || content.length() <= CONTENT_CHARS_MAX
                ? content
                : content.substring(0, CONTENT_CHARS_MAX) + "... (--json prints all)");
      }
      print(fields);
    }
  }

  private static String content(Bytes data, boolean store) {
    if (store) {
      return LogCodec.decodeAny(data.unsafeArray()).toString();
    }
    PlacementRecord record = PlacementCodec.decode(data);
    // These records contain password hashes.
    return record instanceof ChangeAuth || record instanceof RestoreCluster
        ? record.getClass().getSimpleName()
        : record.toString();
  }

  private void printVersions(RegionReader regions, Bytes wanted) {
    regions.versions(wanted, version -> {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("mod_revision", version.modRevision());
      fields.put("deleted", !version.isLive());
      if (version.isLive()) {
        fields.put("create_revision", version.createRevision());
        fields.put("version", version.version());
        fields.put("lease_hex", Long.toHexString(version.lease()));
        put(fields, "value", version.value());
      }
      print(fields);
      return printed < limit;
    });
  }

  private static List<Long> stores(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::store).toList();
  }

  private void put(Map<String, Object> fields, String name, Bytes bytes) {
    if (output.isJson() && !hex) {
      BytesWriter.TEXT.put(fields, name, bytes);
    } else {
      fields.put(name, hex ? bytes.toHex() : bytes.toString());
    }
  }

  private void print(Map<String, Object> fields) {
    printed++;
    output.print(
        fields,
        out -> out.println(fields.entrySet().stream()
            .map(field -> field.getKey() + "=" + field.getValue())
            .collect(Collectors.joining(" "))));
  }
}
