package io.quorate.embedded;

import io.quorate.api.Api;

/**
 * Assigns the ports of a local cluster. Pure.
 *
 * @param base client port of the first store; 0: any free port for each process
 */
@Api
public record PortPlan(int base) {
  private static final int STEP = 10;
  private static final int MAX = 65_535;

  public PortPlan {
    if (base < 0 || base + STEP > MAX) {
      throw new IllegalArgumentException(
          "port " + base + " is not a valid base port: choose 1 to " + (MAX - STEP));
    }
  }

  public static PortPlan anyFree() {
    return new PortPlan(0);
  }

  /** Returns the client port of a store. Stores are numbered from 1. */
  public int storeClients(int store) {
    return at(store, 0);
  }

  /** Returns the peer port of a store. */
  public int storePeers(int store) {
    return at(store, 1);
  }

  /** Returns the port of a placement driver. Members are numbered from 1. */
  public int pd(int member) {
    return at(member, 2);
  }

  /** Returns the metrics port of a store. */
  public int storeMetrics(int store) {
    return at(store, 3);
  }

  /** Returns the metrics port of a placement driver. */
  public int pdMetrics(int member) {
    return at(member, 4);
  }

  private int at(int index, int offset) {
    if (base == 0) {
      return 0;
    }
    int port = base + STEP * (index - 1) + offset;
    if (port > MAX) {
      throw new IllegalArgumentException(
          "port " + port + " is out of range: choose a lower base port or fewer processes");
    }
    return port;
  }
}
