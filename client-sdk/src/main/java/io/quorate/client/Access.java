package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.KeyRange;

/**
 * Keys that an operation uses, with the permissions that it needs for them.
 *
 * @param reads whether the caller must be allowed to read the keys
 * @param writes whether the caller must be allowed to write them
 */
@Api
public record Access(KeyRange range, boolean reads, boolean writes) {
  static Access read(KeyRange range) {
    return new Access(range, /* reads= */ true, /* writes= */ false);
  }

  static Access write(KeyRange range, boolean alsoReads) {
    return new Access(range, alsoReads, /* writes= */ true);
  }
}
