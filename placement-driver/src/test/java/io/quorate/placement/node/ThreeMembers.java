package io.quorate.placement.node;

import io.quorate.model.Bytes;
import io.quorate.placement.oracle.OracleLimits;
import io.quorate.placement.registry.RegistryLimits;
import io.quorate.testing.FreeBase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Configurations of one PD group of three on free ports. */
final class ThreeMembers {
  private ThreeMembers() {}

  /** Of which each has a directory of its own. */
  static List<PlacementConfig> in(Path dir) {
    Map<Long, String> members = new HashMap<>();
    int base = FreeBase.port(4);
    for (long id = 1; id <= 3; id++) {
      members.put(id, "127.0.0.1:" + (base + id));
    }
    List<PlacementConfig> configs = new ArrayList<>();
    members.forEach((id, address) -> configs.add(PlacementConfig.defaults(dir.resolve("pd" + id))
        .withMember(id, address, "", members)
        .withBootstrap(3, List.of(Bytes.utf8("g"), Bytes.utf8("p")), 3)
        .withTimings(Duration.ofMillis(500), Duration.ofMillis(50))
        .withLimits(new OracleLimits(1_000, 100, 1_000), RegistryLimits.defaults())));
    return configs;
  }
}
