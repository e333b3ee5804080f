/** Destinations of {@code quorate changes}: files and Kafka. */
@Api
@NullMarked
package io.quorate.datamove.sink;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
