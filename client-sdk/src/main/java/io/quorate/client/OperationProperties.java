package io.quorate.client;

import io.quorate.api.Api;
import java.util.List;

/** What every operation states about itself, alone or in a transaction. */
@Api
public sealed interface OperationProperties permits Operation, TxnOp {
  OperationKind kind();

  /**
   * Returns the keys that the operation may use, in all branches. Empty for a function, whose keys
   * are not known in advance.
   */
  List<Access> accesses();

  /** Returns whether the operation can write. */
  boolean writes();

  /** Returns the size of the keys, ranges and values in the request, in bytes. */
  long sizeBytes();
}
