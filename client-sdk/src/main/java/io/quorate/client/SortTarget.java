package io.quorate.client;

import io.quorate.api.Api;
import java.util.Comparator;

/** Field by which a range is sorted. Ties are sorted by key. */
@Api
public enum SortTarget {
  KEY,
  VERSION,
  CREATE,
  MOD,
  VALUE;

  Comparator<KeyValue> ascending() {
    return switch (this) {
      case KEY -> Comparator.comparing(KeyValue::key);
      case VERSION -> Comparator.comparingLong(KeyValue::version);
      case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
      case MOD -> Comparator.comparingLong(KeyValue::modRevision);
      case VALUE -> Comparator.comparing(KeyValue::value);
    };
  }
}
