package io.quorate.server;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import io.quorate.file.Checksums;
import io.quorate.proto.ServerDescription.Stage;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a server keeps about its place in the cluster.
 *
 * @param incarnation random number of the data directory
 * @param founders incarnations of the directories that created the cluster; empty unless this is
 *     one of them
 * @param members the last known peer addresses of PD's members, by id
 * @param placementId id of this server's PD member; 0 if it has none
 * @param rebuild name of the last rebuild of PD's data that this server has begun; empty if there
 *     was none
 */
record ServerIdentity(
    long incarnation,
    Stage stage,
    List<Long> founders,
    Map<Long, String> members,
    Placement placement,
    long placementId,
    String rebuild) {
  private static final int FORMAT = 1;
  private static final long DRAWN_ID_MIN = 1_000_000;
  private static final Gson JSON = new Gson();

  /** The relation of this server's PD member to its group. The names are stored. */
  enum Placement {
    NONE,
    /** One of the first members of a new or rebuilt group. */
    INITIAL,
    /**
     * Not yet a voter. It runs only while PD's leader wants it. Releases up to 0.9 also stored
     * CANDIDATE.
     */
    @SerializedName(value = "INVITED", alternate = "CANDIDATE")
    INVITED,
    /** Was added later. */
    JOINED
  }

  ServerIdentity {
    founders = List.copyOf(founders);
    members = Collections.unmodifiableMap(new TreeMap<>(members));
  }

  /** Ids of added PD members are drawn, so that servers can join at the same time. */
  static long drawPlacementId() {
    return new SecureRandom().nextLong(DRAWN_ID_MIN, 10 * DRAWN_ID_MIN);
  }

  static ServerIdentity empty(long incarnation, Stage stage) {
    return new ServerIdentity(incarnation, stage, List.of(), Map.of(), Placement.NONE, 0, "");
  }

  ServerIdentity withMembers(Map<Long, String> current) {
    return new ServerIdentity(
        incarnation, Stage.MEMBER, founders, current, placement, placementId, rebuild);
  }

  ServerIdentity withPlacement(Placement relation, long id) {
    return new ServerIdentity(incarnation, stage, founders, members, relation, id, rebuild);
  }

  /** Returns the identity of a server whose PD group begins with {@code --initial-cluster}. */
  ServerIdentity inNewGroup(ClusterSettings settings, List<Long> incarnations) {
    return new ServerIdentity(
        incarnation,
        Stage.MEMBER,
        incarnations,
        settings.initial(),
        settings.isListed() ? Placement.INITIAL : Placement.NONE,
        settings.idIn(settings.initial()),
        settings.rebuild());
  }

  /**
   * Returns the peer addresses of the PD group as this server's member knows it, without a member
   * that it replaces.
   */
  Map<Long, String> group(String self) {
    Map<Long, String> group = new TreeMap<>(members);
    if (placement != Placement.NONE) {
      group.values().removeIf(self::equals);
      group.put(placementId, self);
    }
    return group;
  }

  /** Returns two lines: format and checksum, then the components as JSON. */
  String encode() {
    String json = JSON.toJson(this) + "\n";
    return header(json) + json;
  }

  static ServerIdentity decode(String text) throws IOException {
    String json = text.substring(text.indexOf('\n') + 1);
    if (!text.startsWith(header(json))) {
      throw new IOException("the identity is corrupt, or has another format than " + FORMAT);
    }
    ServerIdentity identity = JSON.fromJson(json, ServerIdentity.class);
    // Gson reads an unknown name as null.
    if (Objects.isNull(identity.stage) || Objects.isNull(identity.placement)) {
      throw new IOException("the identity has a state that this release does not know");
    }
    return identity;
  }

  private static String header(String json) {
    return "kind=server format=" + FORMAT + " checksum=" + Checksums.hex(json) + "\n";
  }
}
