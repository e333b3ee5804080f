package io.quorate.client;

import io.quorate.api.Api;

/** Sort direction of a range. */
@Api
public enum SortOrder {
  ASCENDING,
  DESCENDING;

  io.quorate.proto.SortOrder message() {
    return this == ASCENDING
        ? io.quorate.proto.SortOrder.SORT_ASCEND
        : io.quorate.proto.SortOrder.SORT_DESCEND;
  }
}
