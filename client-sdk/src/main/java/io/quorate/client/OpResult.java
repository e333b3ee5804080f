package io.quorate.client;

import io.quorate.api.Api;

/** Result of one operation, alone or in a transaction. */
@Api
public sealed interface OpResult
    permits PutResult, NumberResult, AppendResult, DeleteResult, RangeResult, TxnResult {
  /** Returns the revision of a write, or the revision at which a read was executed. */
  long revision();
}
