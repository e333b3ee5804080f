/**
 * Routes from keys to regions and their leaders: an immutable table, and the directory that updates
 * it.
 */
@Internal
@NullMarked
package io.quorate.client.route;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
