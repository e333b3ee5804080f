/** Measures many namespaces, and what one takes from another. */
@NullMarked
package io.quorate.bench.namespace;

import org.jspecify.annotations.NullMarked;
