package io.quorate.server;

import io.quorate.proto.ServerMember;

/** One run of a simulated server. */
final class SimServer {
  /** The options of a start. */
  record CommandLine(String name, ClusterSettings settings) {
    @Override
    public String toString() {
      return settings.self() + " "
          + settings.claim(ServerMember.getDefaultInstance()).getEntry() + " " + settings.token();
    }
  }

  /** How far the start has come. */
  enum Phase {
    /** Only answers requests for its description. */
    CHECKING,
    /** Its PD member runs, and its store waits for the leader. */
    REGISTERING,
    ADMITTED
  }

  final CommandLine line;
  final SimDisk disk;
  final long process;
  final ServerMember attributes;
  Phase phase = Phase.CHECKING;
  boolean ready;
  int waitedSeconds;

  SimServer(CommandLine line, SimDisk disk, long process) {
    this.line = line;
    this.disk = disk;
    this.process = process;
    attributes = line.settings()
        .claim(ServerMember.newBuilder()
            .setName(line.name())
            .addPeerUrls("http://" + address())
            .build());
  }

  @Override
  public String toString() {
    return address() + "(disk " + disk.identity.incarnation() + ", generation "
        + disk.membership.getGeneration() + ", PD " + disk.identity.placementId() + ")";
  }

  String address() {
    return line.settings().self();
  }

  /** Returns the id of its running PD member; 0 if none runs. */
  long seat() {
    return phase != Phase.CHECKING && disk.seat == disk.identity.placementId() ? disk.seat : 0;
  }

  ServerMember claim() {
    return attributes.toBuilder()
        .setIncarnation(disk.identity.incarnation())
        .setGeneration(disk.membership.getGeneration())
        .setGenerationNonce(disk.membership.getGenerationNonce())
        .setStoreId(disk.store)
        .setStoreIncarnation(disk.storeIncarnation)
        .setPlacementId(disk.identity.placementId())
        .build();
  }
}
