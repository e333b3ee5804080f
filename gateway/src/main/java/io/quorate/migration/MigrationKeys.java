package io.quorate.migration;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/**
 * Keys through which a migration and its forwarding gateways agree on the cut-over.
 *
 * @deprecated use {@link io.quorate.client.migration.MigrationKeys}
 */
@Deprecated
public final class MigrationKeys {
  public static final Bytes PREFIX = io.quorate.client.migration.MigrationKeys.PREFIX;
  public static final KeyRange ALL = io.quorate.client.migration.MigrationKeys.ALL;
  public static final Bytes STATE = io.quorate.client.migration.MigrationKeys.STATE;
  public static final Bytes LOCK = io.quorate.client.migration.MigrationKeys.LOCK;
  public static final Bytes CUT_OVER = io.quorate.client.migration.MigrationKeys.CUT_OVER;
  public static final Bytes PAUSE = io.quorate.client.migration.MigrationKeys.PAUSE;
  public static final Bytes OPEN = io.quorate.client.migration.MigrationKeys.OPEN;

  private MigrationKeys() {}

  public static KeyRange gateways() {
    return io.quorate.client.migration.MigrationKeys.gateways();
  }

  public static Bytes gateway(String address) {
    return io.quorate.client.migration.MigrationKeys.gateway(address);
  }

  public static String address(Bytes gateway) {
    return io.quorate.client.migration.MigrationKeys.address(gateway);
  }
}
