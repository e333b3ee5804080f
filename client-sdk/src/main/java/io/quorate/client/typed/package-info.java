/** Keys and values as Java objects: codecs, tuples, typed views, and a client for one prefix. */
@Api
@NullMarked
package io.quorate.client.typed;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
