package io.quorate.placement.schedule;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Measures how far apart replicas are by the location labels of their stores. Created once per
 * view. Locations are mapped to numbers, so that checking a hundred thousand regions is cheap.
 * Immutable.
 */
final class Isolation {
  /**
   * Factor between two levels. A difference at one level outweighs all differences at lower levels
   * (as in TiKV's PD, core/store.go, DistinctScore).
   */
  private static final double WIDER = 100;

  private final int[][] place;
  private final int levels;
  /** Number of levels, from the highest down, at which replicas must differ; 0: none. */
  private final int required;

  private final int[] places;

  Isolation(ClusterView view, ScheduleConfig scheduleConfig) {
    List<String> labels = scheduleConfig.names(Setting.LOCATION_LABELS);
    List<String> level = scheduleConfig.names(Setting.ISOLATION_LEVEL);
    levels = labels.size();
    required = level.isEmpty() ? 0 : labels.indexOf(level.get(0)) + 1;
    place = new int[view.storeCount()][levels];
    places = new int[levels];
    Map<String, Integer> numbers = new HashMap<>();
    Set<Integer> open = new HashSet<>();
    for (int store = 0; store < place.length; store++) {
      StringBuilder path = new StringBuilder();
      StoreView seen = view.store(store);
      for (int i = 0; i < levels; i++) {
        path.append('/').append(seen.store().labels().getOrDefault(labels.get(i), ""));
        int number = numbers.computeIfAbsent(path.toString(), any -> numbers.size());
        place[store][i] = number;
        if (seen.isMeantToServe() && seen.isUp() && open.add(number)) {
          places[i]++;
        }
      }
    }
  }

  /**
   * Returns the distance of the store from the others; greater is better. An index of -1 stands for
   * no store.
   */
  double score(int store, int[] others) {
    double score = 0;
    for (int other : others) {
      if (other >= 0 && other != store) {
        score += distance(store, other);
      }
    }
    return score;
  }

  /** Returns how far these stores are from each other; greater is better. */
  double spread(int[] stores) {
    return Arrays.stream(stores)
        .filter(store -> store >= 0)
        .mapToDouble(store -> score(store, stores))
        .sum();
  }

  private double distance(int one, int other) {
    for (int i = 0; i < levels; i++) {
      if (place[one][i] != place[other][i]) {
        return Math.pow(WIDER, levels - 1 - i);
      }
    }
    return 0;
  }

  /** Returns whether the isolation level forbids this store next to the others. */
  boolean isTooClose(int store, int[] others) {
    if (required == 0) {
      return false;
    }
    for (int other : others) {
      if (other >= 0
          && other != store
          && place[store][required - 1] == place[other][required - 1]) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether all stores are equivalent, because no location labels are configured. */
  boolean isIndifferent() {
    return levels == 0;
  }

  /**
   * Returns whether no other choice of stores could spread the replicas further, so that no search
   * is necessary.
   */
  boolean isWidest(int[] stores) {
    for (int i = 0; i < levels; i++) {
      int distinct = 0;
      for (int one = 0; one < stores.length; one++) {
        boolean first = true;
        for (int before = 0; before < one && first; before++) {
          first = stores[before] < 0
              || stores[one] < 0
              || place[stores[before]][i] != place[stores[one]][i];
        }
        distinct += first ? 1 : 0;
      }
      if (distinct < Math.min(stores.length, places[i])) {
        return false;
      }
    }
    return true;
  }
}
