/** Namespaces: the layout of their keys, their records, and how a caller selects one. */
@NullMarked
package io.quorate.namespace;

import org.jspecify.annotations.NullMarked;
