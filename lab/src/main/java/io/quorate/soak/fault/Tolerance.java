package io.quorate.soak.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * The failures that a cluster must survive. Pure.
 *
 * @param domains stores that fail together: a zone, or one store
 * @param count number of domains that may fail
 */
public record Tolerance(List<List<String>> domains, int count) {
  public Tolerance {
    if (count < 1 || 2 * count >= domains.size()) {
      throw new IllegalArgumentException("this cluster survives no failure: it needs at least three"
          + " stores or zones, three replicas, and with --servers three placement drivers");
    }
    domains = List.copyOf(domains);
  }

  /** Returns the stores of a largest tolerated failure, sorted. */
  public List<String> draw(Random random) {
    List<List<String>> shuffled = new ArrayList<>(domains);
    Collections.shuffle(shuffled, random);
    return shuffled.stream().limit(count).flatMap(List::stream).sorted().toList();
  }

  /** Returns whether the voters on these stores keep a majority in every tolerated failure. */
  public boolean isSurvivedBy(List<String> voters) {
    long lost = domains.stream()
        .map(domain -> voters.stream().filter(domain::contains).count())
        .sorted(Comparator.reverseOrder())
        .limit(count)
        .reduce(0L, Long::sum);
    return 2 * lost < voters.size();
  }
}
