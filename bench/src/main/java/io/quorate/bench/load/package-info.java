/**
 * Closed-loop load through the Java SDK, through etcd's API, or through another system's client.
 */
@NullMarked
package io.quorate.bench.load;

import org.jspecify.annotations.NullMarked;
