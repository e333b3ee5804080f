/** Files and directories: durable writes, checksums and deletion. */
@Internal
@NullMarked
package io.quorate.file;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
