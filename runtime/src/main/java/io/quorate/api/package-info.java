/** Annotations that separate the supported API from internal types. */
@Api
@NullMarked
package io.quorate.api;

import org.jspecify.annotations.NullMarked;
