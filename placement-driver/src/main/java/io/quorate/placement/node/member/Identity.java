package io.quorate.placement.node.member;

import io.quorate.file.Checksums;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.proto.MemberIncarnation;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identity of a PD member's data directory.
 *
 * @param member id of this member
 * @param incarnation random number chosen when the directory was created
 * @param groupName identifies the group in messages between PD members, since the cluster id is
 *     known only after the group has committed it. The members hash it from their initial member
 *     list, so groups with different lists reject each other. A single member chooses it at random.
 *     It never changes.
 * @param members ids of the group's voters when the directory was created
 * @param seeded whether the initial Raft state was written; if it is missing afterwards, data was
 *     lost
 * @param cluster cluster id; empty until this member has learned it
 * @param rebuild name of the rebuild for which the directory was created; empty for a new cluster
 * @param joining whether the member must not vote yet, see {@link JoinRule}
 * @param knownVoters other members that this one has seen as voters
 * @param addresses of the members; empty until the group has other members than in the first member
 *     list
 * @param incarnations the directories of this and other members, see {@link IncarnationRule}
 */
public record Identity(
    long member,
    long incarnation,
    long groupName,
    SortedSet<Long> members,
    boolean seeded,
    Optional<Long> cluster,
    String rebuild,
    boolean joining,
    SortedSet<Long> knownVoters,
    SortedMap<Long, String> addresses,
    SortedMap<Long, MemberIncarnation> incarnations) {
  private static final String KIND = "placement-driver";
  private static final int FORMAT = 1;
  private static final String ADDRESS = "address.";
  private static final String DIRECTORY = "directory.";

  public Identity {
    members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    knownVoters = Collections.unmodifiableSortedSet(new TreeSet<>(knownVoters));
    addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    SortedMap<Long, MemberIncarnation> all = new TreeMap<>(incarnations);
    all.putIfAbsent(
        member, MemberIncarnation.newBuilder().setIncarnation(incarnation).build());
    incarnations = Collections.unmodifiableSortedMap(all);
  }

  /**
   * Returns the incarnation from which the Raft messages of a member must come; 0 if it is not
   * known.
   */
  public long incarnationOf(long id) {
    return incarnations.getOrDefault(id, MemberIncarnation.getDefaultInstance()).getIncarnation();
  }

  IncarnationRule incarnationRule() {
    return new IncarnationRule(member, incarnations);
  }

  Identity withGeneration(long generation) {
    SortedMap<Long, MemberIncarnation> all = new TreeMap<>(incarnations);
    all.put(
        member,
        MemberIncarnation.newBuilder()
            .setIncarnation(incarnation)
            .setGeneration(generation)
            .build());
    return withIncarnations(all);
  }

  Identity withIncarnations(SortedMap<Long, MemberIncarnation> all) {
    return new Identity(
        member,
        incarnation,
        groupName,
        members,
        seeded,
        cluster,
        rebuild,
        joining,
        knownVoters,
        addresses,
        all);
  }

  public Identity withSeeded() {
    return with(/* seeded= */ true, cluster, joining, knownVoters, addresses);
  }

  public Identity withCluster(long id) {
    return with(seeded, Optional.of(id), joining, knownVoters, addresses);
  }

  Identity withJoined() {
    return with(seeded, cluster, /* joining= */ false, knownVoters, addresses);
  }

  Identity withVoter(long id) {
    SortedSet<Long> voters = new TreeSet<>(knownVoters);
    voters.add(id);
    return with(seeded, cluster, joining, voters, addresses);
  }

  /** Keeps the addresses of other members: the applied membership goes back after a restart. */
  Identity withAddresses(Map<Long, String> current) {
    SortedMap<Long, String> all = new TreeMap<>(addresses);
    all.putAll(current);
    return with(seeded, cluster, joining, knownVoters, all);
  }

  private Identity with(
      boolean seeded,
      Optional<Long> cluster,
      boolean joining,
      SortedSet<Long> knownVoters,
      SortedMap<Long, String> addresses) {
    return new Identity(
        member,
        incarnation,
        groupName,
        members,
        seeded,
        cluster,
        rebuild,
        joining,
        knownVoters,
        addresses,
        incarnations);
  }

  Properties toProperties() {
    Properties properties = new Properties();
    properties.setProperty("kind", KIND);
    properties.setProperty("format", Integer.toString(FORMAT));
    properties.setProperty("member", Long.toString(member));
    properties.setProperty("incarnation", Long.toHexString(incarnation));
    properties.setProperty("group", Long.toHexString(groupName));
    properties.setProperty("members", joined(members));
    properties.setProperty("seeded", Boolean.toString(seeded));
    cluster.ifPresent(id -> properties.setProperty("cluster", Long.toHexString(id)));
    if (!rebuild.isEmpty()) {
      properties.setProperty("rebuild", rebuild);
    }
    properties.setProperty("joining", Boolean.toString(joining));
    properties.setProperty("voters", joined(knownVoters));
    addresses.forEach((id, address) -> properties.setProperty(ADDRESS + id, address));
    incarnations.forEach((id, directory) -> {
      if (id != member || directory.getGeneration() > 0) {
        properties.setProperty(
            DIRECTORY + id,
            directory.getGeneration() + "," + Long.toHexString(directory.getIncarnation()));
      }
    });
    properties.setProperty("checksum", checksum(properties));
    return properties;
  }

  /**
   * Parses the identity. Rejects a directory of another kind, an unknown format and corrupt data
   * with an error that says what to do.
   */
  static Identity of(Properties properties, String file) {
    String kind = properties.getProperty("kind", "");
    if (!kind.equals(KIND)) {
      throw new PlacementStartException(
          file + " belongs to a '" + kind + "', not to a PD: choose another --data-dir");
    }
    if (!properties.getProperty("format", "").equals(Integer.toString(FORMAT))) {
      throw new PlacementStartException(file + " has format " + properties.getProperty("format")
          + ", this version reads " + FORMAT + ": run the version that wrote it");
    }
    String sum = properties.getProperty("checksum", "");
    Properties summed = new Properties();
    summed.putAll(properties);
    summed.remove("checksum");
    if (!sum.equals(checksum(summed))) {
      throw new PlacementStartException(
          file + " is corrupt (checksum mismatch). " + MemberJoinLoop.REMEDY);
    }
    return new Identity(
        Long.parseLong(properties.getProperty("member")),
        Long.parseUnsignedLong(properties.getProperty("incarnation"), 16),
        Long.parseUnsignedLong(properties.getProperty("group"), 16),
        ids(properties.getProperty("members")),
        Boolean.parseBoolean(properties.getProperty("seeded")),
        Optional.ofNullable(properties.getProperty("cluster"))
            .map(id -> Long.parseUnsignedLong(id, 16)),
        properties.getProperty("rebuild", ""),
        Boolean.parseBoolean(properties.getProperty("joining")),
        ids(properties.getProperty("voters", "")),
        byMember(properties, ADDRESS, address -> address),
        byMember(properties, DIRECTORY, Identity::directory));
  }

  private static <T> SortedMap<Long, T> byMember(
      Properties properties, String prefix, Function<String, T> parse) {
    SortedMap<Long, T> values = new TreeMap<>();
    properties.stringPropertyNames().stream()
        .filter(name -> name.startsWith(prefix))
        .forEach(name -> values.put(
            Long.valueOf(name.substring(prefix.length())),
            parse.apply(properties.getProperty(name))));
    return values;
  }

  private static MemberIncarnation directory(String text) {
    int comma = text.indexOf(',');
    return MemberIncarnation.newBuilder()
        .setGeneration(Long.parseLong(text.substring(0, comma)))
        .setIncarnation(Long.parseUnsignedLong(text.substring(comma + 1), 16))
        .build();
  }

  private static SortedSet<Long> ids(String joined) {
    return Stream.of(joined.split(",", -1))
        .filter(id -> !id.isEmpty())
        .map(Long::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static String joined(Collection<Long> ids) {
    return String.join(",", new TreeSet<>(ids).stream().map(String::valueOf).toList());
  }

  private static String checksum(Properties properties) {
    return Checksums.hex(properties.stringPropertyNames().stream()
        .sorted()
        .map(name -> name + "=" + properties.getProperty(name) + "\n")
        .collect(Collectors.joining()));
  }
}
