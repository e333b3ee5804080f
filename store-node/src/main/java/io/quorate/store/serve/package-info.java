/**
 * The services for the Java SDK: admission, access checks, dispatch to regions, watches, and
 * request metrics.
 */
@Internal
@NullMarked
package io.quorate.store.serve;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
