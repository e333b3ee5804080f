package io.quorate.region.command;

/** Content of one entry in a region's log. */
public sealed interface RegionEntry
    permits LogCommands,
        Split,
        ComputeChecksum,
        VerifyChecksum,
        AdvanceGcSafePoint,
        ForgetRollbacks,
        MergeStep,
        RaiseEpoch {
  /** One for each permitted type. A switch over them has no default, so a new type needs a case. */
  enum Kind {
    COMMANDS,
    SPLIT,
    COMPUTE_CHECKSUM,
    VERIFY_CHECKSUM,
    ADVANCE_GC_SAFE_POINT,
    FORGET_ROLLBACKS,
    MERGE_STEP,
    RAISE_EPOCH
  }

  Kind kind();
}
