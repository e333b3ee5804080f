/** Keys and values as Java objects: codecs, tuples, typed views, and a client for one prefix. */
@NullMarked
package io.quorate.client.typed;

import org.jspecify.annotations.NullMarked;
