package io.quorate.history;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks whether a history of list appends is strictly serializable. Each read must match the
 * appends of committed transactions. The dependencies between transactions must have no cycle:
 * write before next write, write before read, read before next write, and end before later start.
 * The anomalies have Adya's names (Weak Consistency, MIT 1999). Pure.
 */
public final class StrictSerializability {
  /** Maximum number of reported anomalies per history. */
  public static final int REPORTED_MAX = 10;

  private StrictSerializability() {}

  /** Returns descriptions of the anomalies; empty if the history is strictly serializable. */
  public static List<String> anomalies(List<SeenTxn> history) {
    AppendHistory appends = new AppendHistory(history);
    List<String> reported = new ArrayList<>(appends.anomalies());
    DependencyGraph graph = new DependencyGraph(appends);
    // Start with the fewest kinds of dependencies, since they give the most precise name of the
    // anomaly.
    for (Level level : Level.values()) {
      Optional<String> cycle =
          graph.cycle(level.kinds()).map(edges -> level.name(edges) + edges.describe());
      if (cycle.isPresent()) {
        reported.add(cycle.get());
        break;
      }
    }
    return reported.size() > REPORTED_MAX ? reported.subList(0, REPORTED_MAX) : reported;
  }

  private enum Level {
    WRITES(Dependency.WW),
    INFORMATION(Dependency.WR),
    SERIAL(Dependency.RW),
    STRICT(Dependency.RT);

    private final Dependency last;

    Level(Dependency last) {
      this.last = last;
    }

    /** Returns the kinds of this level: those of the previous level and one more. */
    Set<Dependency> kinds() {
      return EnumSet.range(Dependency.WW, last);
    }

    String name(DependencyGraph.Cycle cycle) {
      long anti = cycle.count(Dependency.RW);
      String name = anti == 0
          ? (cycle.count(Dependency.WR) == 0 ? "G0" : "G1c")
          : anti == 1 ? "G-single" : "G2";
      return (this == STRICT ? "real-time " + name : name) + ": ";
    }
  }
}
