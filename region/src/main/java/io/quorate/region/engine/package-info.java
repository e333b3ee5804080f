/**
 * All regions of one store. {@link StoreEngine} opens the database and runs the threads that they
 * share.
 */
@Internal
@NullMarked
package io.quorate.region.engine;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
