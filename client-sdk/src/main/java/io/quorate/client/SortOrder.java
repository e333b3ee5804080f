package io.quorate.client;

import io.quorate.api.Api;

/** Sort direction of a range. */
@Api
public enum SortOrder {
  ASCENDING,
  DESCENDING;
}
