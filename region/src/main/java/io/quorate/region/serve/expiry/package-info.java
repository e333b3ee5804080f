/** Deletes keys whose time to live has passed. */
@NullMarked
package io.quorate.region.serve.expiry;

import org.jspecify.annotations.NullMarked;
