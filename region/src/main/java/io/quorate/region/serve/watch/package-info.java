/** Admission of watches, and the resolved revisions that keep them up to date. */
@Internal
@NullMarked
package io.quorate.region.serve.watch;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
