package io.quorate.server;

import io.quorate.proto.ServerMember;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * How a server finds its cluster. All addresses are those of peer ports.
 *
 * @param self advertised address of this server
 * @param initial addresses of {@code --initial-cluster} by PD id
 * @param token must be the same on all servers that create a cluster, and on those that name one
 *     when they join it
 * @param join further addresses of an existing cluster
 * @param existing whether the cluster is declared to exist
 * @param addPlacement whether this server asks for a vote in the PD group if it starts without one
 * @param rebuild name of a rebuild of PD's data; empty if there is none
 */
public record ClusterSettings(
    String self,
    Map<Long, String> initial,
    String token,
    List<String> join,
    boolean existing,
    boolean addPlacement,
    String rebuild) {
  /** etcd's default of {@code --initial-cluster-token}. */
  public static final String DEFAULT_TOKEN = "etcd-cluster";

  public ClusterSettings {
    initial = Collections.unmodifiableMap(new TreeMap<>(initial));
    join = List.copyOf(join);
    if (!rebuild.isEmpty() && initial.isEmpty()) {
      throw new IllegalArgumentException(
          "--rebuild needs the servers of the new placement drivers in --initial-cluster");
    }
  }

  /** Returns the id of this server's address among the members; 0 if it is not one of them. */
  long idIn(Map<Long, String> members) {
    return members.entrySet().stream()
        .filter(member -> member.getValue().equals(self))
        .mapToLong(Map.Entry::getKey)
        .max()
        .orElse(0);
  }

  boolean isListed() {
    return idIn(initial) != 0;
  }

  boolean mayCreateCluster() {
    return isListed() && !existing && join.isEmpty() && rebuild.isEmpty();
  }

  /** Returns whether the settings describe a cluster of this server alone. */
  public boolean isSingle() {
    return mayCreateCluster() && contacts().isEmpty();
  }

  /** Returns the configured addresses of other processes. */
  List<String> contacts() {
    return Stream.concat(initial.values().stream(), join.stream())
        .filter(address -> !address.equals(self))
        .distinct()
        .toList();
  }

  /** Adds to the name and the URLs of a server how these settings name its cluster. */
  ServerMember claim(ServerMember attributes) {
    ServerMember.Entry entry;
    if (!join.isEmpty()) {
      entry = ServerMember.Entry.JOIN;
    } else if (isListed()) {
      entry = existing ? ServerMember.Entry.LISTED_EXISTING : ServerMember.Entry.LISTED;
    } else {
      entry = ServerMember.Entry.UNLISTED;
    }
    // The variables that 'member add' prints have no token.
    boolean namesToken = !token.equals(DEFAULT_TOKEN) || (join.isEmpty() && !existing);
    long digest =
        UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    return attributes.toBuilder()
        .setEntry(entry)
        .setAddsPlacement(addPlacement)
        .setToken(namesToken ? digest : 0)
        .build();
  }

  /** Returns what all servers that create a cluster must agree on. */
  String fingerprint() {
    return "members=" + initial + " token=" + token;
  }
}
