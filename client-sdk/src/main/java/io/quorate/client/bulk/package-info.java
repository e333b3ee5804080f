/** Sorts and sends the keys of an import. */
@Internal
@NullMarked
package io.quorate.client.bulk;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
