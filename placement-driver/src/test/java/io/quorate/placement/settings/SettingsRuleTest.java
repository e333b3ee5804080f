package io.quorate.placement.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.SettingsRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsRuleTest {
  private static final String REPLICAS = "max-replicas";
  private static final Map<String, String> NONE = Map.of();
  private static final Map<String, String> THREE = Map.of(REPLICAS, "3");
  private static final Map<String, String> FIVE = Map.of(REPLICAS, "5");

  private SettingsRecord record = SettingsRecord.getDefaultInstance();

  private Map<String, String> after(List<Map<String, String>> options, boolean complete) {
    record = new SettingsRule(record).withOptions(options, complete);
    return record.getValuesMap();
  }

  @Test
  void anOptionThatIsNotGivenChangesNothing() {
    assertThat(after(List.of(NONE, FIVE), false)).isEqualTo(FIVE);
    assertThat(after(List.of(NONE, NONE, NONE), true)).isEqualTo(FIVE);
  }

  @Test
  void theOptionsOfTheFirstLeaderPrevail() {
    assertThat(after(List.of(FIVE, THREE, THREE), true)).isEqualTo(FIVE);
    assertThat(after(List.of(THREE, THREE, FIVE), true)).isEqualTo(FIVE);
  }

  @Test
  void aChangedOptionTakesEffectWhenNoVoterHasTheOldOne() {
    var _ = after(List.of(FIVE), true);

    assertThat(after(List.of(THREE, THREE), false)).as("the third is silent").isEqualTo(FIVE);
    assertThat(after(List.of(NONE, THREE, THREE), true)).isEqualTo(THREE);
  }

  @Test
  void aCommandPrevailsUntilItIsUnset() {
    record = new SettingsRule(record).withCommand(FIVE, List.of());
    assertThat(after(List.of(THREE, THREE, THREE), true)).isEqualTo(FIVE);

    record = new SettingsRule(record).withCommand(NONE, List.of(REPLICAS));
    assertThat(after(List.of(THREE), false)).isEqualTo(THREE);
  }

  @Test
  void anOptionThatIsUnknownOrContradictsTheOthersStaysOut() {
    Map<String, String> zoned = Map.of("location-labels", "zone", "isolation-level", "zone");
    assertThat(after(List.of(zoned), true)).isEqualTo(zoned);

    assertThat(after(
            List.of(Map.of("location-labels", "rack", "later-option", "1", REPLICAS, "5")), true))
        .containsAllEntriesOf(zoned)
        .containsAllEntriesOf(FIVE)
        .hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({
    "max-replicas,8",
    "max-replica,3",
    "isolation-level,zone",
    "auth-token-ttl,0s",
    "users-may-compact,yes",
    "quota-backend-bytes,-1",
    "auto-compaction-retention,5mrevisions"
  })
  void anInvalidCommandIsRefused(String name, String value) {
    assertThatThrownBy(() -> new SettingsRule(record).withCommand(Map.of(name, value), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(name);
  }

  @Test
  void valuesAreComparedHoweverTheyAreWritten() {
    assertThat(Settings.DEFAULTS.has("max-store-down-time", "1800s")).isTrue();
    assertThat(Settings.DEFAULTS.has(Settings.RETENTION, "60m")).isTrue();
    assertThat(Settings.DEFAULTS.has(Settings.RETENTION, "1revisions")).isFalse();
  }

  @Test
  void settingsSurviveTheFormOfTheLastRelease() {
    Settings settings = Settings.of(Map.of(
        REPLICAS,
        "5",
        Settings.RETENTION,
        "1000revisions",
        Settings.TOKEN_TTL,
        "30s",
        Settings.BACKEND_QUOTA,
        "123",
        Settings.USERS_MAY_COMPACT,
        "true"));

    assertThat(Settings.of(ReleasedSettings.read(ReleasedSettings.write(settings))))
        .isEqualTo(settings);
    assertThat(ReleasedSettings.read(ReleasedSettings.write(Settings.DEFAULTS))).isEmpty();
  }
}
