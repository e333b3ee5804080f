package io.quorate.cli.admin;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.json.OperatorJson;
import io.quorate.model.StoreNames;
import io.quorate.proto.OperatorStatus;
import java.util.List;
import java.util.function.Function;

/** Prints operators as a table or as JSON. Stateless. */
final class OperatorTable {
  private OperatorTable() {}

  /** Requests and prints operators, and returns them. */
  @CanIgnoreReturnValue
  static List<OperatorStatus> print(
      ClientOptions cluster,
      Output output,
      Function<PlacementClient, List<OperatorStatus>> request) {
    // The names are read first, so that their failure cannot follow a change.
    record Found(StoreNames names, List<OperatorStatus> operators) {}
    Found found =
        cluster.withPlacement(pd -> new Found(StoreArguments.names(pd), request.apply(pd)));
    print(output, found.operators(), found.names());
    return found.operators();
  }

  private static void print(Output output, List<OperatorStatus> operators, StoreNames names) {
    output.print(operators.stream().map(OperatorJson::of).toList(), out -> {
      Table table = new Table("%-8s %-8s %-10s %-30s %-7s %s")
          .row("number", "region", "state", "by", Table.text("ms", "time"), "steps")
          .last("servers");
      for (OperatorStatus each : operators) {
        boolean runs = each.getState() == OperatorStatus.State.RUNNING;
        table
            .row(
                each.getNumber(),
                each.getRegionId(),
                each.getState(),
                Table.text(
                    each.getPlannedBy(),
                    each.getPlannedBy().equals("operator") ? "command" : each.getPlannedBy()),
                Table.millis(runs ? each.getAgeMs() : each.getTookMs(), ""),
                steps(each))
            .last(names.legendOf(steps(each)));
        table.detail(
            names.addTo(each.getWhy() + (each.getNote().isEmpty() ? "" : "; " + each.getNote())));
      }
      table.print(out);
    });
  }

  /** Returns the steps in order, with a mark at the current one. */
  private static String steps(OperatorStatus operator) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < operator.getStepsCount(); i++) {
      boolean inProgress =
          operator.getState() == OperatorStatus.State.RUNNING && i == operator.getStep();
      text.append(i == 0 ? "" : ", ").append(inProgress ? "> " : "").append(operator.getSteps(i));
    }
    return text.toString();
  }
}
