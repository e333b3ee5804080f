package io.quorate.client;

/**
 * Result of {@code add}, {@code min} or {@code max}.
 *
 * @param revision revision of the write
 * @param value the number that the key has at this revision
 */
public record NumberResult(long revision, long value) implements OpResult {}
