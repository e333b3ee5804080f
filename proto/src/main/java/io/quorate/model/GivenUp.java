package io.quorate.model;

import io.quorate.api.Internal;
import java.util.HashMap;
import java.util.Map;

/**
 * Marks stores that an administrator removed permanently. Their regions continued without them, so
 * such a store must never serve or vote again. The mark is a store label, since every version of PD
 * persists labels. Stateless.
 *
 * @hidden
 */
@Internal
public final class GivenUp {
  private static final String LABEL = "quorate-given-up";

  private GivenUp() {}

  public static boolean isGivenUp(StoreDescriptor store) {
    return store.labels().containsKey(LABEL);
  }

  /** Returns the store's labels including the mark. */
  public static Map<String, String> mark(StoreDescriptor store) {
    Map<String, String> labels = new HashMap<>(store.labels());
    labels.put(LABEL, "true");
    return labels;
  }
}
