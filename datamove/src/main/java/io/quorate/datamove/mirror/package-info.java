/** Keeps a copy of a range in another cluster. */
@Api
@NullMarked
package io.quorate.datamove.mirror;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
