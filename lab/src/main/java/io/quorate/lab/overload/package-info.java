/** Measures a cluster under more load than it can serve. */
@NullMarked
package io.quorate.lab.overload;

import org.jspecify.annotations.NullMarked;
