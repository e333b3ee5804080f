package io.quorate.region.command.codec;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.region.command.LogCommands;

/**
 * A log entry with commands.
 *
 * @param hints encoded {@code HeadHints}, which change no outcome; empty in entries from below
 *     feature level 10
 * @hidden
 */
@Internal
public record HintedCommands(LogCommands entry, Bytes hints) {}
