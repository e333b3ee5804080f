/** Measures many namespaces, and what one takes from another. */
@NullMarked
package io.quorate.lab.namespace;

import org.jspecify.annotations.NullMarked;
