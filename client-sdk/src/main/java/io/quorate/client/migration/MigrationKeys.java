package io.quorate.client.migration;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/**
 * Keys of the new cluster through which a migration and its forwarding gateways agree when the old
 * cluster stops to take writes.
 */
/*
 * The migration creates PAUSE under a lease that is never renewed. Each gateway then holds all calls, waits for those in progress at the old
 * cluster, and writes the revision of PAUSE under its own name. Only when all registered gateways have done so, and
 * everything is copied, the migration creates OPEN in a transaction that requires PAUSE to exist unchanged. If the
 * migration dies or takes too long, PAUSE is deleted with its lease, and the gateways continue with the old
 * cluster.
 */
public final class MigrationKeys {
  /** Prefix of all keys of migrations. They are not part of the copied data. */
  public static final Bytes PREFIX = Bytes.utf8("quorate.migration/");

  public static final KeyRange ALL = KeyRange.prefix(PREFIX);

  /** Progress of the migration. */
  public static final Bytes STATE = key("state");

  /** Name of the lock of the process that migrates. */
  public static final Bytes LOCK = key("lock");

  /** Exists while no call may reach the old cluster. */
  public static final Bytes PAUSE = key("pause");

  /** Exists once the new cluster is open for writes. */
  public static final Bytes OPEN = key("open");

  private static final Bytes GATEWAYS = key("gateways/");

  private static final String PROCESS_SEPARATOR = "/";

  private MigrationKeys() {}

  private static Bytes key(String name) {
    return PREFIX.concat(Bytes.utf8(name));
  }

  /** Returns the keys of all registered gateways. */
  public static KeyRange gateways() {
    return KeyRange.prefix(GATEWAYS);
  }

  /**
   * Returns the key of a gateway. Its value is the revision of the last {@link #PAUSE} that it
   * respects.
   */
  public static Bytes gateway(String address) {
    return GATEWAYS.concat(Bytes.utf8(address));
  }

  /**
   * Returns the name under which one process of a gateway registers. Several processes can have one
   * address, for example behind a load balancer.
   */
  public static String processName(String address, long process) {
    return address + PROCESS_SEPARATOR + Long.toHexString(process);
  }

  /** Returns whether a registered name is the given one, or that of a process at this address. */
  public static boolean isNamed(String registered, String nameOrAddress) {
    return registered.equals(nameOrAddress)
        || registered.startsWith(nameOrAddress + PROCESS_SEPARATOR);
  }

  /** Returns the name of a gateway from its key. It begins with the address. */
  public static String address(Bytes gateway) {
    return gateway.slice(GATEWAYS.length(), gateway.length()).toUtf8();
  }
}
