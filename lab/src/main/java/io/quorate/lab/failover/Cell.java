package io.quorate.lab.failover;

import java.util.Locale;

/**
 * One measurement: a fault of server 0, what that server leads, and the data.
 *
 * @param valueBytes of every tenth key; the others have {@link #SMALL_BYTES}
 */
record Cell(Fault fault, Victim victim, int regions, int valueBytes) {
  static final int SMALL_BYTES = 256;

  enum Fault {
    TERM,
    KILL,
    DROP,
    HANG,
    FREEZE,
    CPU,
    DISK
  }

  /** etcd has one leader, which takes the place of both leaders. */
  enum Victim {
    FOLLOWER1(1, 1),
    FOLLOWER2(2, 2),
    LEADER(0, 1),
    PD(1, 0);

    final int regionLeader;
    final int placementLeader;

    Victim(int regionLeader, int placementLeader) {
      this.regionLeader = regionLeader;
      this.placementLeader = placementLeader;
    }

    int etcdLeader() {
      return Math.min(regionLeader, placementLeader);
    }
  }

  /** Parses {@code fault:victim:regions:bytes}. */
  static Cell parse(String text) {
    String[] parts = text.toUpperCase(Locale.ROOT).split(":", -1);
    try {
      if (parts.length == 4) {
        Cell cell = new Cell(
            Fault.valueOf(parts[0]),
            Victim.valueOf(parts[1]),
            Integer.parseInt(parts[2]),
            Integer.parseInt(parts[3]));
        if (cell.regions >= 1 && cell.regions <= LightLoad.KEYS && cell.valueBytes >= 0) {
          return cell;
        }
      }
    } catch (IllegalArgumentException invalid) {
      // Reported below.
    }
    throw new IllegalArgumentException("a cell is FAULT:VICTIM:REGIONS:BYTES with 1 to "
        + LightLoad.KEYS + " regions, such as hang:leader:12:256, not " + text);
  }

  boolean hasDataOf(Cell other) {
    return regions == other.regions && valueBytes == other.valueBytes;
  }

  @Override
  public String toString() {
    return (fault + ":" + victim + ":" + regions + ":" + valueBytes).toLowerCase(Locale.ROOT);
  }
}
