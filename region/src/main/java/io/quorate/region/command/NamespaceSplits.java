package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides whether a split keeps every region within one namespace. Pure. */
public final class NamespaceSplits {
  private NamespaceSplits() {}

  /**
   * Returns why the split must be refused.
   *
   * @param isFree returns whether a range of the region has neither keys nor locks
   */
  public static Optional<Refusal> refusal(
      Split split, KeyRange region, Predicate<KeyRange> isFree) {
    int namespace = NamespaceKeys.of(region);
    List<Bytes> keys = split.newRegions().stream().map(Split.NewRegion::end).toList();
    if (region.isUnbounded() && keys.stream().allMatch(NamespaceKeys::isBoundary)) {
      return isFree.test(region.intersect(KeyRange.of(NamespaceKeys.RESERVED, Bytes.EMPTY)))
          ? Optional.empty()
          : Optional.of(Refusal.invalid("quorate: the range for namespaces has keys or locks"));
    }
    boolean endsDefault =
        namespace == NamespaceKeys.DEFAULT && NamespaceKeys.isBoundary(region.end());
    return keys.stream()
        .filter(key -> !NamespaceKeys.serves(region, NamespaceKeys.ofKey(key))
            || (endsDefault && key.compareTo(NamespaceKeys.RESERVED) >= 0))
        .findFirst()
        .map(key -> Refusal.invalid("quorate: split key " + key + " is reserved for namespaces"));
  }
}
