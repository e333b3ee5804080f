package io.quorate.client;

import io.quorate.api.Api;

/**
 * Result of {@code add}, {@code min} or {@code max}.
 *
 * @param revision revision of the write
 * @param value the number that the key has at this revision
 */
@Api
public record NumberResult(long revision, long value) implements OpResult {}
