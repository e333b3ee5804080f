/** Measures a cluster under more load than it can serve. */
@NullMarked
package io.quorate.bench.overload;

import org.jspecify.annotations.NullMarked;
