/** Destinations of {@code quorate changes}: files and Kafka. */
@NullMarked
package io.quorate.datamove.sink;

import org.jspecify.annotations.NullMarked;
