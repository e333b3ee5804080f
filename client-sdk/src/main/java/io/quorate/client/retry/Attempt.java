package io.quorate.client.retry;

import io.quorate.api.Internal;

/**
 * State of a request after a failed attempt.
 *
 * @param failures number of failed attempts including this one, 1 or more
 * @param repeatable whether the request may be retried although it may have been executed: true for
 *     reads, and for writes with an idempotency key
 * @param doubtful whether this attempt or an earlier one may have been executed, or may still be;
 *     never true for reads
 * @param remainingMillis time until the deadline; may be negative
 * @hidden
 */
@Internal
public record Attempt(int failures, boolean repeatable, boolean doubtful, long remainingMillis) {}
