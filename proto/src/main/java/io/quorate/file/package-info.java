/** Files that survive a crash. */
@NullMarked
package io.quorate.file;

import org.jspecify.annotations.NullMarked;
