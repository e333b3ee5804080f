/**
 * A store and a placement driver in one process: its directory, how it finds its cluster, its start
 * and stop.
 */
@NullMarked
package io.quorate.server;

import org.jspecify.annotations.NullMarked;
