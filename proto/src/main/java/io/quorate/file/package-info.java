/** Files that survive a crash. */
@Internal
@NullMarked
package io.quorate.file;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
