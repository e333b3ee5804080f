package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * Options for the retention of history, for all commands that start a cluster. Filled in by
 * picocli.
 */
public final class RetentionOptions {
  private static final String MODE = "periodic";
  private static final String RETENTION = "1h";

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "MODE",
      defaultValue = MODE,
      description =
          "Retention mode of the history: periodic (by age) or revision (by number of revisions). Default: ${DEFAULT-VALUE}.")
  private String mode = "";

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "TIME|N",
      defaultValue = RETENTION,
      description = {
        "Retained history: a duration such as 30s, 5m or 1h (a plain number means hours), or a number of revisions. 0: keep everything.",
        "Default: ${DEFAULT-VALUE}; 0 in the mode revision."
      })
  private String retention = "";

  @Option(
      names = "--users-may-compact",
      description =
          "Let every authenticated user compact the history of the whole cluster. Default: only root.")
  private boolean usersMayCompact;

  public HistoryLimits limits() {
    if (mode.equals("revision") && retention.equals(RETENTION)) {
      // The default is a time. etcd keeps everything without a number of revisions.
      return HistoryLimits.of(Retention.parse(mode, "0")).withUsersMayCompact(usersMayCompact);
    }
    return HistoryLimits.of(Retention.parse(mode, withOneUnit(retention)))
        .withUsersMayCompact(usersMayCompact);
  }

  /** Returns the options as settings of a cluster's placement drivers. Defaults are omitted. */
  public Map<String, String> settings() {
    // Validate now: an error of a background process would be easy to miss.
    var _ = limits();
    Map<String, String> settings = new LinkedHashMap<>();
    if (!mode.equals(MODE)) {
      settings.put("pd.auto-compaction-mode", mode);
    }
    if (!retention.equals(RETENTION)) {
      settings.put("pd.auto-compaction-retention", retention);
    }
    if (usersMayCompact) {
      settings.put("pd.users-may-compact", "true");
    }
    return settings;
  }

  /** {@link Retention} takes one number and one unit. */
  static String withOneUnit(String amount) {
    return amount.matches(".*[.a-z]\\d.*")
        ? Quantities.withOneUnit(Quantities.duration(amount))
        : amount;
  }
}
