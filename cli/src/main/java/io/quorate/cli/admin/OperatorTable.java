package io.quorate.cli.admin;

import io.quorate.cli.option.Output;
import io.quorate.console.json.OperatorJson;
import io.quorate.proto.OperatorStatus;
import java.util.List;

/** Prints operators as a table or as JSON. Pure. */
final class OperatorTable {
  private OperatorTable() {}

  static void print(Output output, List<OperatorStatus> operators) {
    output.print(operators.stream().map(OperatorJson::of).toList(), out -> {
      Table table = new Table("%-8s %-8s %-10s %-30s %-7s %s")
          .row("number", "region", "state", "by", Table.text("ms", "time"), "steps");
      for (OperatorStatus each : operators) {
        boolean runs = each.getState() == OperatorStatus.State.RUNNING;
        table.row(
            each.getNumber(),
            each.getRegionId(),
            each.getState(),
            Table.text(
                each.getPlannedBy(),
                each.getPlannedBy().equals("operator") ? "command" : each.getPlannedBy()),
            Table.millis(runs ? each.getAgeMs() : each.getTookMs(), ""),
            steps(each));
        table.detail(each.getWhy() + (each.getNote().isEmpty() ? "" : "; " + each.getNote()));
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
