/**
 * One request from admission to response, and the context that all request paths of a region share.
 */
@Internal
@NullMarked
package io.quorate.region.serve.call;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
