package io.quorate.placement.node.group;

import io.quorate.model.ServerMembers;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.settings.Settings;
import io.quorate.placement.settings.SettingsRule;
import io.quorate.proto.GivenOptions;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.OptionConflict;
import io.quorate.proto.ServerMember;
import io.quorate.proto.SettingsRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the settings of the cluster that are in force at this member, and the options that other
 * processes have reported. Thread-safe; never blocks.
 */
public final class SettingsHost {
  private record Voters(List<Map<String, String>> options, boolean complete) {}

  private record Decided(
      SettingsRecord recorded, Voters voters, SettingsRecord record, Settings settings) {}

  private final Map<String, String> own;
  private final Map<String, String> inherited;
  private final Supplier<ClusterImage> image;
  private final Map<Long, Map<String, String>> servers = new ConcurrentHashMap<>();
  private volatile Voters voters;
  private volatile Map<Long, Map<String, String>> members = Map.of();
  private volatile @Nullable Decided decided;

  /**
   * @param own the options of this process
   * @param inherited what its server has from a leader of release 0.9; it counts until the log has
   *     settings
   */
  public SettingsHost(
      Map<String, String> own, Map<String, String> inherited, Supplier<ClusterImage> image) {
    this.own = Map.copyOf(own);
    this.inherited = Map.copyOf(inherited);
    this.image = image;
    voters = new Voters(List.of(this.own), /* complete= */ false);
  }

  public GivenOptions own() {
    return GivenOptions.newBuilder().putAllValues(own).build();
  }

  public Settings current() {
    return decide().settings();
  }

  /** Returns what the log should have, with the version that it has now. */
  public SettingsRecord record() {
    return decide().record();
  }

  private Decided decide() {
    SettingsRecord recorded = image.get().settings();
    Voters now = voters;
    Decided last = decided;
    if (last == null || !last.recorded().equals(recorded) || !last.voters().equals(now)) {
      List<Map<String, String>> options = new ArrayList<>(now.options());
      if (recorded.getVersion() == 0) {
        options.add(1, inherited);
      }
      SettingsRecord record = new SettingsRule(recorded).withOptions(options, now.complete());
      last = new Decided(recorded, now, record, Settings.of(record.getValuesMap()));
      decided = last;
    }
    return last;
  }

  /**
   * Takes the recent heartbeats of the members.
   *
   * @param group the ids of the voters
   */
  public void onMembers(long self, Set<Long> group, List<MemberDisk> heartbeats) {
    Map<Long, Map<String, String>> reported = new TreeMap<>();
    heartbeats.stream()
        .filter(member -> member.hasOptions() && group.contains(member.getMemberId()))
        .forEach(
            member -> reported.put(member.getMemberId(), member.getOptions().getValuesMap()));
    List<Map<String, String>> options = new ArrayList<>(List.of(own));
    reported.entrySet().stream()
        .filter(member -> member.getKey() != self)
        .forEach(member -> options.add(member.getValue()));
    members = reported;
    servers
        .keySet()
        .retainAll(image.get().servers().getServersList().stream()
            .map(ServerMember::getStoreId)
            .collect(Collectors.toSet()));
    voters = new Voters(options, reported.keySet().containsAll(group));
  }

  /** Takes the options of a recorded server. They change nothing unless it has a vote. */
  public void onServer(long store, GivenOptions options) {
    servers.put(store, options.getValuesMap());
  }

  /** Returns the options that have no effect. */
  public List<OptionConflict> conflicts() {
    Map<String, Map<String, String>> byProcess = new TreeMap<>();
    Map<Long, Map<String, String>> separate = new TreeMap<>(members);
    for (ServerMember server : image.get().servers().getServersList()) {
      Map<String, String> ofMember = separate.remove(server.getPlacementId());
      Map<String, String> options = ofMember != null ? ofMember : servers.get(server.getStoreId());
      if (options != null && ServerMembers.isMember(server)) {
        byProcess.put("server " + server.getName(), options);
      }
    }
    separate.forEach((id, options) -> byProcess.put("placement driver " + id, options));
    Settings settings = current();
    Map<String, String> values = settings.texts();
    List<OptionConflict> conflicts = new ArrayList<>();
    byProcess.forEach((process, options) -> new TreeMap<>(options).forEach((name, given) -> {
      if (values.containsKey(name) && !settings.has(name, given)) {
        conflicts.add(OptionConflict.newBuilder()
            .setProcess(process)
            .setName(name)
            .setGiven(given)
            .setValue(values.get(name))
            .build());
      }
    }));
    return conflicts;
  }
}
