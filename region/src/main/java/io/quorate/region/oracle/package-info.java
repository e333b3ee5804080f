/** Client side of the revision oracle, as a store sees it. */
@Internal
@NullMarked
package io.quorate.region.oracle;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
