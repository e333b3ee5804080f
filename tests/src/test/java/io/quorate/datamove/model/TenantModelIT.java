package io.quorate.datamove.model;

import io.quorate.testing.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares tenants with their models beside a neighbour that does not play fair;
 * {@code docs/testing.md} describes the runs.
 */
class TenantModelIT {
  @TempDir
  Path directory;

  @Seeds(1)
  void anUnfairNeighbourHarmsNoOtherTenant(long seed) {
    TenantScenario.run(seed, directory);
  }
}
