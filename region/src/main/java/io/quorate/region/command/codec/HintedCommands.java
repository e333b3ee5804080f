package io.quorate.region.command.codec;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.region.command.LogCommands;

/**
 * A log entry with commands.
 *
 * @param hints encoded {@code HeadHints}, which change no outcome; empty below feature level
 *     {@link io.quorate.model.Protocol#VERSIONS_IN_PLACE}
 * @hidden
 */
@Internal
public record HintedCommands(LogCommands entry, Bytes hints) {}
