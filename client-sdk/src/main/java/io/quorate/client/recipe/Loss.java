package io.quorate.client.recipe;

import io.quorate.client.lease.LeaseLoss;

/** Reason why an ownership ended. */
public enum Loss {
  /** This client released it. */
  RELEASED,
  /** The session's lease expired or was revoked. */
  LEASE_GONE,
  /** No keep-alive was acknowledged during the time to live. The lease may have expired. */
  UNPROVEN,
  /** The session or its client was closed. */
  SESSION_CLOSED,
  /** Another client deleted the key, or put it under another lease. */
  KEY_GONE;

  static Loss of(LeaseLoss why) {
    return switch (why) {
      case GONE -> LEASE_GONE;
      case UNPROVEN -> UNPROVEN;
      case CLOSED -> SESSION_CLOSED;
    };
  }
}
