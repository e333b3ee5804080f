package io.quorate.placement.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the PD of an invited server takes from its leader. */
class InheritedSettingsTest {
  private static final PlacementConfig UNSET = PlacementConfig.defaults(Path.of("pd"));

  private static PlacementConfig with(Setting setting, String text) {
    return UNSET.withSchedules(ScheduleConfig.defaults().with(setting, text));
  }

  private static ScheduleConfig inherited(PlacementConfig leader, PlacementConfig own) {
    return new InheritedSettings(
            InheritedSettings.of(leader, PlacementParts.plaintext(new SimpleMeterRegistry())))
        .applyTo(own)
        .scheduleConfig();
  }

  @Test
  void aSettingOfTheLeaderAppliesUnlessTheServerHasItsOwn() {
    Setting setting = Setting.REGION_SCHEDULE_LIMIT;
    PlacementConfig leader = with(setting, "77");

    assertThat(inherited(leader, UNSET).text(setting)).isEqualTo("77");
    assertThat(inherited(leader, with(setting, setting.byDefault())).text(setting))
        .isEqualTo(setting.byDefault());
  }

  @Test
  void theDefaultNumberOfReplicasGivesWayToThatOfTheLeader() {
    PlacementConfig leader = UNSET.withBootstrap(5, List.of(), 5);

    assertThat(inherited(leader, UNSET.withBootstrap(3, List.of(), 3)).count(Setting.MAX_REPLICAS))
        .isEqualTo(5);
  }

  @Test
  void aValueThatEqualsTheDefaultStaysSet() {
    Setting setting = Setting.MAX_MERGE_REGION_SIZE;

    assertThat(inherited(with(setting, setting.byDefault()), UNSET).isGiven(setting))
        .isTrue();
    assertThat(inherited(UNSET, UNSET).isGiven(setting)).isFalse();
  }
}
